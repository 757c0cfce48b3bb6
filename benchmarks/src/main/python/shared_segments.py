"""The command bin/bench shared: what three replicas cost with and without shared segments."""

import os
import pathlib
import sys
import time
from typing import TYPE_CHECKING, Any

import kernels
from ann import commandline, environment, options, page, tables
from ann.commandline import positive, say

from cluster import processes

if TYPE_CHECKING:
    from scale.store import Store

PROG = "bin/bench shared"
WORK = kernels.WORK / "shared"
NAME = "blends"
FORMAT_VERSION = 17
# The nodes, and whether they share, of each way. The first is the one to which ratios refer.
WAYS = {"one node": (1, False), "three replicas": (3, False), "three, shared": (3, True)}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Streams rows into an inverted file on one node, on three replicas, and on three replicas\n"
        "that share their segments through MinIO. Linux only.",
        "Writes shared.md. Takes about a quarter of an hour.",
    )
    made.add_argument("--rows", type=positive, default=600_000, metavar="N", help="default 600000")
    options.add_out(made.add_argument, "shared.md goes")
    return made


def _stream(node: processes.Node, rows: int) -> None:
    """Each batch waits for the acknowledgement of the one before."""
    import numpy
    import pyarrow
    from pyarrow import flight
    from scale import data

    films = data.embeddings(data.shared("movies") / "movie_embeddings.parquet")

    def batch(number: int) -> Any:
        ids = numpy.arange(number * data.BATCH, (number + 1) * data.BATCH)
        return pyarrow.record_batch({"id": ids, "v": data.vector_column(data.blend(films, number))})

    with flight.connect(f"grpc://127.0.0.1:{node.flight}") as client:
        descriptor = flight.FlightDescriptor.for_path(NAME)
        writer, acknowledgements = client.do_put(descriptor, batch(0).schema)
        with writer:
            for number in range(-(-rows // data.BATCH)):
                writer.write_batch(batch(number))
                if acknowledgements.read() is None:
                    break  # Closing the stream raises what ended it.


def _cpu_at_rest(nodes: list[processes.Node]) -> list[float]:
    """The CPU seconds of each node, when all have been idle for longer than a merge waits."""
    from scale import engines

    seen = [[processes.cpu_seconds(node.process) for node in nodes]]
    quiet = 0
    while quiet < engines.REST_SECONDS:
        time.sleep(engines.IDLE_SECONDS)
        seen.append([processes.cpu_seconds(node.process) for node in nodes])
        most = max(now - before for before, now in zip(seen[-2], seen[-1], strict=True))
        is_idle = most < 2 * engines.IDLE_SHARE * engines.IDLE_SECONDS
        quiet = quiet + engines.IDLE_SECONDS if is_idle else 0
    return seen[-1]


def _bytes(folder: pathlib.Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


def _measure(count: int, is_shared: bool, rows: int, s3: "Store") -> tuple[list[float], str]:
    """The CPU seconds of each node, and the store's size as a share of the largest replica's."""
    from scale import data, store

    flags = s3.sharing_options() if is_shared else []
    with processes.cluster(count, WORK / "nodes", options=flags) as nodes:
        field = {"dimension": data.DIMENSION, "metric": "cosine", "index": "ivf"}
        definition = {"name": NAME, "vectors": {"v": field}, "shared": is_shared}
        if count > 1:
            processes.wait(
                "the format version of shared segments",
                lambda: nodes[0].status()["versions"]["agreed"] >= FORMAT_VERSION,
            )
        nodes[0].ask("/v1/collections", definition)
        before = [processes.cpu_seconds(node.process) for node in nodes]
        _stream(nodes[0], rows)
        nodes[0].ask(f"/v1/collections/{NAME}/flush", b"")
        cpu = [end - start for start, end in zip(before, _cpu_at_rest(nodes), strict=True)]
        stored = _bytes(s3.folder / "objects" / store.BUCKET)
        replica = max(node.shard_bytes() for node in nodes)
        return sorted(cpu, reverse=True), f"{stored / replica:.2f}" if is_shared else ""


def main() -> None:
    settings = parser().parse_args()
    environment.enter("shared_segments")
    for distribution in ("pyarrow", "lancedb"):
        environment.install(distribution)
    from scale import data, store

    os.environ["VICINAL_JAVA_OPTS"] = f"{processes.JAVA_OPTIONS} -Xmx2g"
    measured = {}
    with store.running(WORK / "store") as s3:
        s3.create_bucket()
        for way, (count, is_shared) in WAYS.items():
            say(way)
            measured[way] = _measure(count, is_shared, settings.rows, s3)
    alone = sum(next(iter(measured.values()))[0])
    lines = [
        [way, " + ".join(f"{each:.0f}" for each in cpu), f"{sum(cpu) / alone:.2f}", stored]
        for way, (cpu, stored) in measured.items()
    ]
    heads = ["way", "CPU of each node, s", "against one node", "store against one replica"]
    words = f"{settings.rows:,} rows of {data.DIMENSION} components. Each node has 2 GiB of heap."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "shared", words, list(tables.table(heads, lines)), command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
