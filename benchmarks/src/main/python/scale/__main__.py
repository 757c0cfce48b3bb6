"""Loads a node and LanceDB with the same rows, measures both, and writes scale.md."""

import os
import shutil
import sys

import kernels
from ann import commandline, environment, machine, options, tables
from ann.commandline import positive

from cluster import processes

PROG = "bin/bench scale"
WORK = kernels.WORK / "scale"


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures a node whose collection is larger than its heap, beside LanceDB. Linux only.",
        "Writes scale.md. Takes over 25 minutes, and 10 GB of disk for a million rows.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--heap", type=positive, default=1024, metavar="MIB", help="of the node; default 1024")
    add("--index", choices=["auto", "hnsw", "ivf"], default="auto", help="default auto")
    add("--no-peers", action="store_true", help="leave LanceDB out")
    options.add_out(add, "scale.md goes")
    return made


def main() -> None:
    settings = parser().parse_args()
    environment.enter("scale")
    environment.install("pyarrow")
    environment.install("lancedb")
    from scale import data, engines, trials

    flags = os.environ.get("VICINAL_JAVA_OPTS", processes.JAVA_OPTIONS)
    os.environ["VICINAL_JAVA_OPTS"] = f"{flags} -Xmx{settings.heap}m"
    blends = data.Blends(settings.rows)
    columns = {}
    with processes.cluster(1, WORK / "node") as (node,):
        vicinal = engines.Vicinal(node, settings.index)
        columns[vicinal.name], effort = trials.compare(vicinal, blends)
        segments = vicinal.segments()
        filters = trials.filters(vicinal, blends, effort)
        targets = trials.targets(vicinal, blends)
    if not settings.no_peers:
        lance = engines.Lance(WORK / "lance")
        columns[lance.name], _ = trials.compare(lance, blends)
        shutil.rmtree(lance.folder)
    rows = [[name, *(each[name] for each in columns.values())] for name in columns[vicinal.name]]
    lines = [
        *tables.table(["", *columns], rows),
        "",
        *tables.table(["filter", "recall@10", "CPU, ms"], filters),
        "",
        *tables.table(["target of foreign queries", "at first", "after 500", "CPU, ms"], targets),
    ]
    words = (
        f"{blends.rows:,} rows of {data.DIMENSION} components and {data.TEXT_BYTES} bytes of text."
        f" The node has {settings.heap} MiB of heap, and ends with {segments} segments."
    )
    facts = [
        *machine.facts(),
        ("Java", machine.java_version(os.environ["BENCH_JAVA"])),
        ("Command", f"`{commandline.command(parser(), settings, {'out', 'no_peers'})}`"),
    ]
    page = tables.page("Beyond memory", words, lines, facts, "beyond-memory-binbench-scale")
    (settings.out / "scale.md").write_text(page, encoding="utf-8")
    print(page)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
