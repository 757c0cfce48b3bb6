"""The command bin/bench resident: the memory that a node keeps after a load and some searches."""

import argparse
import contextlib
import json
import os
import pathlib
import re
import statistics
import sys
import time
from typing import Any, cast

import ingest
import kernels
from ann import commandline, engines, environment, options, page, tables, wordnet
from ann.commandline import positive, say
from ann.errors import Refused
from filter_cost import await_rest
from peers.meter import Meter

from cluster import processes

PROG = "bin/bench resident"
NAME = "items"
PATH = f"/v1/collections/{NAME}"
BATCH = 1000
# Each node calibrates its own graph, so default searches would not do the same work.
EF = 128
# A node leaves its heap alone if this flag is set, even to its default.
KEEPING = "-XX:MaxHeapFreeRatio=70"
NODES = {"default settings": "", f"with `{KEEPING}`": KEEPING}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Loads WordNet into a node, searches it, and reads its resident memory after a pause.\n"
        "Then compares its searches with those of a node that keeps its heap. Linux only.",
        "Writes resident.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=100_000, metavar="N", help="default 100000")
    add("--idle", type=positive, default=60, metavar="S", help="seconds of waiting; default 60")
    add("--rounds", type=positive, default=25, metavar="N", help="of searches; default 25")
    options.add_out(add, "resident.md goes")
    return made


def pid(node: processes.Node) -> int:
    return int(cast(Any, node.process).pid)


def resident(node: processes.Node) -> str:
    """In MiB, with mapped files and shared libraries."""
    status = pathlib.Path(f"/proc/{pid(node)}/status").read_text(encoding="utf-8")
    [kibibytes] = re.findall(r"VmRSS:\s+(\d+)", status)
    return f"{int(kibibytes) // 1024:,}"


def search(node: processes.Node, queries: ingest.Vectors, **effort: int) -> float:
    """The node's microseconds for each query, with its collector and without its compilers."""
    meter = Meter(pid(node))
    before = meter.seconds() - meter.compiler_seconds()
    with contextlib.closing(ingest.connection(node)) as rest:
        for query in queries:
            body = json.dumps({"vector": query.tolist(), "k": ingest.K, **effort})
            ingest.call(rest, "POST", f"{PATH}/search", body.encode())
    return 1e6 * (meter.seconds() - meter.compiler_seconds() - before) / len(queries)


def measure(vectors: ingest.Vectors, settings: argparse.Namespace) -> list[list[str]]:
    queries = vectors[-wordnet.QUERIES :]
    nodes, lines = [], []
    with contextlib.ExitStack() as held:
        for number, (name, flags) in enumerate(NODES.items()):
            say(name)
            os.environ["VICINAL_JAVA_OPTS"] = f"-XX:-UseDynamicNumberOfCompilerThreads {flags}"
            [node] = held.enter_context(processes.cluster(1, kernels.WORK / f"resident-{number}"))
            ingest.Collection(node, NAME, vectors, BATCH).write(settings.rows)
            ingest.await_graph(node)
            search(node, queries)
            busy = resident(node)
            time.sleep(settings.idle)
            lines.append([name, busy, resident(node)])
            await_rest(node)
            nodes.append(node)
        # Each round has slightly different queries, which the cache of results does not know.
        rounds = [
            [search(node, queries + 1e-6 * (number + 1), ef=EF) for node in nodes]
            for number in range(settings.rounds)
        ]
    medians = map(statistics.median, zip(*rounds, strict=True))
    return [[*line, f"{micros:,.0f}"] for line, micros in zip(lines, medians, strict=True)]


def main() -> None:
    settings = parser().parse_args()
    if settings.rows > (most := wordnet.ROWS - wordnet.QUERIES):
        raise Refused(f"--rows {settings.rows}; expected at most {most}", 2)
    environment.enter("resident")
    environment.install("pyarrow")
    from ann import texmex

    engines.Vicinal().prepare()
    wordnet.make()
    # The default, which the benchmarks' nodes otherwise turn off.
    os.environ["VICINAL__SEARCH__WARM_UP"] = "30s"
    heads = ["node", "after the searches, MiB", f"{settings.idle} s later, MiB", "search, CPU µs"]
    table = tables.table(heads, measure(texmex.read(wordnet.VECTORS), settings))
    words = f"{settings.rows:,} vectors of {wordnet.DIMENSION}, {tables.rounds(settings.rounds)}."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "resident", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
