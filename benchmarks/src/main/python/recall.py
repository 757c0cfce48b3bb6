"""The command bin/bench recall: what is found where a recall is asked for."""

import json
import sys

from ann import commandline, datasets, engines, environment, options, page
from ann.commandline import say
from ann.errors import Refused

PROG = "bin/bench recall"


def shares(text):
    """Recalls, as in 0.9,0.95."""
    try:
        found = [float(part) for part in text.split(",")]
    except ValueError as e:
        raise Refused(f"'{text}' are no recalls; expected numbers such as 0.9,0.95", 2) from e
    wrong = [share for share in found if not 0.5 <= share <= 0.999]
    if wrong:
        raise Refused(f"recall {wrong[0]}; expected 0.5..0.999", 2)
    return found


def parser():
    made = commandline.Parser(
        PROG,
        "Asks an index of Vicinal for a recall, in place of an ef, and measures what queries find.",
        "Writes recall.md, and the lines of all runs to target/benchmarks/recall.jsonl.\n\n"
        "Example: bin/bench recall --data sift-5k --targets 0.95")
    add = made.add_argument
    options.add_data(add)
    add("--targets", type=shares, default=[0.9, 0.95, 0.99], metavar="R,...",
        help="what is asked for; default 0.9,0.95,0.99")
    options.add_index(add)
    options.add_out(add, "recall.md goes")
    return made


def parse(arguments):
    settings = parser().parse_args(arguments)
    settings.ef = settings.k
    options.check(settings)
    return settings, datasets.select(settings.data, engines.ROOT, settings.fashion_mnist)


def measure(data, files, settings):
    from ann import process

    arguments = ["--base", files.base, "--query", files.query, "--truth", files.truth, "--metric", data.metric,
                 "--k", str(settings.k), "--m", str(settings.m), "--ef-construction", str(settings.ef_construction),
                 "--recall-target", ",".join(map(str, settings.targets))]
    outcome = process.run([engines.ROOT / "bin" / "vicinal", "bench", "ann", *arguments], {}, pinned=False)
    if outcome.error:
        raise Refused(f"vicinal failed on {data.name}: {outcome.error}")
    return [{"data": data.name, "rows": files.rows} | line for line in outcome.lines]


def table(lines):
    from ann import tables

    return tables.table(
        ["data", "recall asked for", "recall", "ef", "µs a search"],
        [[line["data"], f"{line['recall_target']:g}", f"{line['recall']:.3f}",
          "all rows" if line["ef"] >= line["rows"] else f"{line['ef']:,}", f"{1e6 / line['qps']:,.0f}"]
         for line in lines])


def main():
    settings, chosen = parse(sys.argv[1:])
    environment.enter("recall")
    engines.Vicinal().prepare()
    (engines.WORK / "data").mkdir(parents=True, exist_ok=True)
    lines = []
    for data in chosen:
        say(f"{data.name}: building and searching")
        lines += measure(data, datasets.prepare(data, engines.WORK / "data", settings.limit_rows), settings)
    (engines.WORK / "recall.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    words = f"k = {settings.k}, M = {settings.m}, efConstruction = {settings.ef_construction}, one thread."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "recall", words, table(lines), command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
