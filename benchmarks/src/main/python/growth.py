"""The command bin/bench growth: building and searching as the rows grow, beside hnswlib."""

import pathlib
import sys

from ann import clusters, commandline, datasets, engines, environment, options, page
from ann.commandline import numbers, positive, say
from ann.errors import Refused

PROG = "bin/bench growth"
RECALL = 0.95
LEAST_ROWS = 10_000


def parser():
    made = commandline.Parser(
        PROG,
        "Measures how building an index and searching it grow with the rows, for Vicinal and for\n"
        "hnswlib, by one thread each, in turns, on rows in Gaussian clusters. A million rows of 128\n"
        "components need 1 GiB of disk, 3 GiB of memory, of which a third is the heap of Java, and half\n"
        "an hour or more for each engine and round.",
        "Writes growth.md and two pictures (SVG) with logarithmic axes.\n\n"
        "Example: bin/bench growth --rows 10000,100000 --rounds 3")
    add = made.add_argument
    add("--rows", type=numbers, default=[10_000, 100_000, 1_000_000], metavar="N,...",
        help="numbers of rows, 10000 or more each; default 10000,100000,1000000")
    add("--dimension", type=positive, default=128, metavar="N", help="components of a row; default 128")
    add("--seed", type=positive, default=1, metavar="N", help="makes the rows what they are; default 1")
    add("--rounds", type=positive, default=1, metavar="N", help="runs of each engine; default 1")
    add("--peers", type=options.peers, default=["hnswlib"], metavar="NAME,...",
        help="what Vicinal is compared with; default hnswlib; or none")
    add("--ef", type=numbers, default=options.WIDTHS, metavar="N,...",
        help=f"values of ef; default {','.join(map(str, options.WIDTHS))}")
    add("--against", type=pathlib.Path, metavar="PATH", help="another checkout of Vicinal, which is built")
    options.add_index(add)
    options.add_out(add, "page and pictures go")
    return made


def parse(arguments):
    settings = parser().parse_args(arguments)
    options.check(settings)
    if settings.against and not (settings.against / "bin" / "vicinal").is_file():
        raise Refused(f"--against {settings.against}; expected a checkout with bin/vicinal", 2)
    too_few = [rows for rows in settings.rows if rows < LEAST_ROWS]
    if too_few:
        raise Refused(f"--rows {too_few[0]}; expected {LEAST_ROWS} or more", 2)
    return settings


def prepare(rows, settings):
    """The data set of so many rows, and its files."""
    folder = engines.WORK / "data" / f"growth-{settings.dimension}-{rows}-{settings.seed}"
    base, query, truth = clusters.write(folder, rows, settings.dimension, settings.seed, datasets.LISTED)
    return (datasets.DataSet(f"growth-{rows}", "euclidean", base, query, truth),
            datasets.Files(base, query, truth, rows, settings.dimension, clusters.QUERIES))


def table(by_rows):
    """The lines of the table; by_rows maps a number of rows to its results."""
    from ann import tables

    def row(rows, results, engine):
        speed = results.speed(engine, RECALL)
        micros = f"{tables.NONE} (recall {results.best_recall(engine):.3f} at most)" if speed is None else (
            ("≤ " if speed.at_least else "") + f"{1e6 / speed.qps:,.1f}")
        return [f"{rows:,}", engine, tables.number(results.median(engine, "build_seconds"), ",.1f"),
                tables.number(results.median(engine, "build_cpu_seconds"), ",.1f"), micros,
                tables.spread(results.ratio(engine, RECALL))]

    return tables.table(
        ["rows", "engine", "build s", "build CPU s", f"µs of a search at {RECALL}", "speed to hnswlib"],
        [row(rows, results, engine) for rows, results in by_rows.items() for engine in results.engines()])


def curves(by_rows):
    """By engine, the points (rows, seconds of building) and (rows, microseconds of a search)."""
    build, search = {}, {}
    for rows, results in by_rows.items():
        for engine in results.engines():
            build.setdefault(engine, []).append((rows, results.median(engine, "build_seconds")))
            speed = results.speed(engine, RECALL)
            if speed:
                search.setdefault(engine, []).append((rows, 1e6 / speed.qps))
    return build, search


def main():
    settings = parse(sys.argv[1:])
    environment.enter("growth")
    from ann import chart, comparison, tables

    other = [engines.Vicinal(name="vicinal, other build", checkout=settings.against)] if settings.against else []
    there, versions = comparison.prepared([engines.Vicinal(), *other, *(engines.PEERS[name] for name in settings.peers)])
    by_rows = {}
    for rows in settings.rows:
        say(f"{rows:,} rows × {settings.dimension}, seed {settings.seed}: preparing the vectors")
        data, files = prepare(rows, settings)
        by_rows[rows] = comparison.measure(data, files, settings, there)
    build, search = curves(by_rows)
    title = f"Gaussian clusters × {settings.dimension}, euclidean"
    for name, found, label in (("build", build, "seconds of building (lower is better)"),
                               ("search", search, f"µs of a search at recall {RECALL} (lower is better)")):
        if found:
            (settings.out / f"growth-{name}.svg").write_text(chart.growth(title, found, label), encoding="utf-8")
    words = (f"Gaussian clusters of about {clusters.CLUSTER_ROWS:,} rows, dimension {settings.dimension}, euclidean,"
             f" seed {settings.seed}, {clusters.QUERIES} queries, k = {settings.k}, M = {settings.m},"
             f" efConstruction = {settings.ef_construction}, one thread, {tables.rounds(settings.rounds)}.")
    lines = [line for results in by_rows.values() for line in results.lines]
    facts = [tables.engines(versions), tables.processor_time(lines)]
    command = commandline.command(parser(), settings, (*options.PLACES, "against"))
    pictures = [f"![{name}](growth-{name}.svg)" for name, found in (("build", build), ("search", search)) if found]
    page.write(settings.out, "growth", words, [*table(by_rows), "", *pictures], command, facts)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
