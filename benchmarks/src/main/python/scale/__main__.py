"""Runs the trials of a collection beyond memory, and writes their page."""

import argparse
import contextlib
import os
import shutil
import sys

import kernels
import spark_session
from ann import commandline, environment, options, page, tables
from ann.commandline import positive

from cluster import processes

PROG = "bin/bench scale"
WORK = kernels.WORK / "scale"


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures a node whose collection is larger than its heap, beside LanceDB. Linux only.",
        "Writes scale-load.md and scale.md. Takes about 40 minutes, and 20 GB of disk for a\n"
        "million rows.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--heap", type=positive, default=1024, metavar="MIB", help="of the node; default 1024")
    add("--index", choices=["auto", "hnsw", "ivf"], default="auto", help="default auto")
    add("--no-peers", action="store_true", help="leave LanceDB out")
    add("--no-store", action="store_true", help="leave the trials on S3 out")
    part = made.add_mutually_exclusive_group().add_argument
    part("--load", action="store_true", help="measure only the load and the start")
    part(
        "--growth",
        action="store_true",
        help="instead compare directories of --rows and of ten times as many; scale-growth.md",
    )
    options.add_out(add, "the pages go")
    return made


def _with_heap(mebibytes: int) -> None:
    flags = os.environ.get("VICINAL_JAVA_OPTS", processes.JAVA_OPTIONS)
    os.environ["VICINAL_JAVA_OPTS"] = f"{flags} -Xmx{mebibytes}m"


def _write(settings: argparse.Namespace, name: str, words: str, lines: list[str]) -> None:
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, name, words, lines, command)


def _beside_lance(settings: argparse.Namespace) -> None:
    from scale import data, engines, lake, store, trials

    _with_heap(settings.heap)
    blends = data.Blends(settings.rows)
    lance = None if settings.no_peers else engines.Lance(WORK / "lance")
    words = (
        f"{blends.rows:,} rows of {data.DIMENSION} components and {data.TEXT_BYTES} bytes of text."
        f" The node has {settings.heap} MiB of heap."
    )
    with contextlib.ExitStack() as running:
        running.callback(shutil.rmtree, WORK / "lance", ignore_errors=True)
        has_store = not (settings.no_store or settings.load)
        s3 = running.enter_context(store.running(WORK / "store")) if has_store else None
        # The same queries are sent to two collections, of which only one would cache results.
        flags = ["--set=search.cache=none", processes.USUAL_WARM_UP]
        flags += s3.node_options() if s3 else []
        (node,) = running.enter_context(processes.cluster(1, WORK / "node", options=flags))
        vicinal = engines.Vicinal(node, settings.index)
        both: list[engines.Engine] = [vicinal, lance] if lance else [vicinal]
        loads = {engine.name: trials.load_and_start(engine, blends) for engine in both}
        _write(settings, "scale-load", words, _table("", loads))
        if settings.load:
            return
        columns, efforts = trials.compare(both, blends)
        effort, segments = efforts[vicinal.name], vicinal.segments()
        filters = trials.filters(vicinal, blends, effort)
        remote = lake.compare(s3, vicinal, lance, blends, efforts) if s3 else {}
        targets = trials.targets(vicinal, blends)
        filters.append(trials.churn(vicinal, blends, effort))
        vicinal.drop()
        shares = [trials.share_of_checks(vicinal, blends, index) for index in ("ivf", "hnsw")]
    lines = [
        *_table("", columns),
        "",
        *tables.table(["filter", "recall@10", "CPU, ms", "against none", "if new"], filters),
        "",
        *tables.table(["target of foreign queries", "at first", "after 500", "CPU, ms"], targets),
        "",
        *tables.table([f"index of {trials.CHECKED_ROWS:,} rows", "CPU of recall checks"], shares),
        *(["", *_table(f"on S3, {store.DELAY_MILLIS} ms away", remote)] if remote else []),
    ]
    _write(settings, "scale", f"{words} It ends with {segments} segments.", lines)


def _growth(settings: argparse.Namespace) -> None:
    from scale import data, growth

    _with_heap(growth.HEAP_MIB)
    columns = growth.compare([settings.rows, 10 * settings.rows], WORK / "growth")
    words = (
        f"Spark builds directories of rows with {data.SHORT_DIMENSION} components. A node with"
        f" {growth.HEAP_MIB} MiB of heap attaches each, with a cache of a tenth of its size."
    )
    _write(settings, "scale-growth", words, _table("", columns))


def _table(title: str, columns: dict[str, dict[str, str]]) -> list[str]:
    names = next(iter(columns.values()))
    rows = [[name, *(each.get(name, "") for each in columns.values())] for name in names]
    return list(tables.table([title, *columns], rows))


def main() -> None:
    settings = parser().parse_args()
    environment.enter("scale")
    for distribution in ("pyarrow", "lancedb"):
        environment.install(distribution)
    if not settings.load:
        environment.install("pyspark")
        # It builds the node too, which must neither be stale nor lose its jars while it runs.
        spark_session.jar()
    if settings.growth:
        _growth(settings)
    else:
        _beside_lance(settings)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
