"""The command bin/bench exact: comparing every query with every row, beside faiss."""

import json
import statistics
import sys

from ann import commandline, datasets, engines, environment, machine, options, page
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread

PROG = "bin/bench exact"


def parser():
    made = commandline.Parser(
        PROG,
        "Measures exact searches for all queries of a data set at once, of Vicinal and of faiss\n"
        "(IndexFlat), by one thread and by one for each processor, in turns.",
        "Writes exact.md, and the lines of all runs to target/benchmarks/exact.jsonl.\n\n"
        "Example: bin/bench exact --data fashion-mnist-euclidean --rounds 5")
    add = made.add_argument
    options.add_data(add)
    add("--k", type=positive, default=10, metavar="N", help="neighbours of a query; default 10")
    add("--rounds", type=positive, default=3, metavar="N", help="runs of each engine; default 3")
    options.add_out(add, "exact.md goes")
    return made


def parse(arguments):
    settings = parser().parse_args(arguments)
    return settings, datasets.select(settings.data, engines.ROOT, settings.fashion_mnist)


class Flat(engines.PythonPeer):
    """An exact search of faiss."""

    def __init__(self):
        super().__init__("faiss")

    def command(self, options):
        return [sys.executable, "-m", "ann.flat_driver", *options]

    def environment(self):
        # The threads are an option here.
        return {name: value for name, value in super().environment().items() if not name.endswith("_THREADS")}


def measure(data, files, settings, flat):
    """The lines of all rounds, each with its data set, engine and round."""
    from ann import process

    lines = []
    for number in range(1, settings.rounds + 1):
        for threads in dict.fromkeys([1, machine.processors()]):
            say(f"{data.name}: round {number} of {settings.rounds}, {threads} thread{'s' if threads > 1 else ''}")
            arguments = ["--base", files.base, "--query", files.query, "--metric", data.metric,
                         "--k", str(settings.k), "--threads", str(threads)]
            vicinal = [engines.ROOT / "bin" / "vicinal", "bench", "exact", *arguments]
            for engine, command, environment_ in (("vicinal", vicinal, engines.Vicinal().environment()),
                                                  ("faiss", flat.command(arguments), flat.environment())):
                outcome = process.run(command, environment_, pinned=threads == 1)
                if outcome.error:
                    raise Refused(f"{engine} failed on {data.name}: {outcome.error}")
                lines += [{"data": data.name, "engine": engine, "round": number} | line for line in outcome.lines]
    return lines


def seconds(lines, engine, threads):
    """By round, the median of the searches."""
    by_round = {}
    for line in lines:
        if line["engine"] == engine and line["threads"] == threads:
            by_round.setdefault(line["round"], []).append(line["seconds"])
    return {number: statistics.median(found) for number, found in by_round.items()}


def table(measured):
    """The lines of the table; measured are triples of a data set's name, its files and its lines."""
    from ann import tables

    def row(name, files, lines, threads):
        own, other = (seconds(lines, engine, threads) for engine in ("vicinal", "faiss"))
        speeds = [f"{files.queries / statistics.median(found.values()):,.0f}" for found in (own, other)]
        ratio = Spread.of([other[number] / own[number] for number in own])
        return [name, f"{files.rows:,} × {files.dimension}", f"{files.queries:,}", str(threads), *speeds,
                tables.spread(ratio)]

    return tables.table(
        ["data", "rows", "queries", "threads", "vicinal queries/s", "faiss queries/s", "to faiss"],
        [row(name, files, lines, threads) for name, files, lines in measured
         for threads in dict.fromkeys(line["threads"] for line in lines)])


def main():
    settings, chosen = parse(sys.argv[1:])
    environment.enter("exact")
    environment.install("faiss-cpu")
    from ann import tables

    flat = Flat()
    versions = {"vicinal": engines.Vicinal().prepare(), "faiss": flat.prepare()}
    (engines.WORK / "data").mkdir(parents=True, exist_ok=True)
    measured = []
    for data in chosen:
        files = datasets.prepare(data, engines.WORK / "data", settings.limit_rows)
        measured.append((data.name, files, measure(data, files, settings, flat)))
    lines = [line for _, _, found in measured for line in found]
    (engines.WORK / "exact.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    facts = [tables.engines(versions),
             tables.processor_time([line for line in lines if line["threads"] == 1])]
    words = f"All queries at once, k = {settings.k}, {tables.rounds(settings.rounds)}."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "exact", words, table(measured), command, facts)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
