"""The command bin/bench budget: a node is sent more vectors than its heap holds."""

import dataclasses
import json
import os
import sys
import time
from collections.abc import Iterator
from typing import Any

import kernels
from ann import commandline, environment, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused

from cluster import processes

PROG = "bin/bench budget"
COLLECTION = "/v1/collections/vectors"
DIMENSION = 768
BATCH = 1_000
QUERIES = 100
K = 10
LEAST_RECALL = 0.95
# Rows of a cluster, and how far they are from its centre, in distances of the centres.
CLUSTER_ROWS = 1_000
SPREAD = 0.5


class Vectors:
    """Batches that a seed makes again at any time, of a mixture of Gaussians."""

    def __init__(self, batches: int) -> None:
        import numpy

        self.batches = batches
        self._scale = (numpy.arange(1, DIMENSION + 1) ** -0.5).astype("f4")
        clusters = max(1, batches * BATCH // CLUSTER_ROWS)
        self._centres = numpy.random.default_rng(0).standard_normal((clusters, DIMENSION), "f4")
        self.queries = self.batch(batches)[:QUERIES]

    def batch(self, number: int) -> Any:
        import numpy

        random = numpy.random.default_rng([1, number])
        centres = self._centres[random.integers(0, len(self._centres), BATCH)]
        return (centres + SPREAD * random.standard_normal((BATCH, DIMENSION), "f4")) * self._scale

    def nearest(self, batches: range) -> Any:
        """The ids of the true neighbours of each query among these batches."""
        import numpy

        ranks = []
        for number in batches:
            rows = self.batch(number)
            ranks.append((rows * rows).sum(axis=1) - 2 * self.queries @ rows.T)
        return numpy.argpartition(numpy.hstack(ranks), K, axis=1)[:, :K] + batches.start * BATCH


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What became of the vectors that were sent."""

    storage: str
    sent: int
    taken: int
    cpu_seconds: float
    recall: float
    restart_seconds: float
    recall_afterwards: float
    refusal: str

    def cells(self) -> list[str]:
        return [
            self.storage,
            f"{self.sent:,}",
            f"{self.taken:,}",
            f"{self.cpu_seconds:.0f}",
            f"{self.recall:.3f}",
            f"{self.restart_seconds:.1f}",
            f"{self.recall_afterwards:.3f}",
        ]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Sends a node more vectors than its heap holds, kills it, and starts it again.",
        "Writes budget.md. Fails if the node loses a record, runs out of memory or misses recall.",
    )
    add = made.add_argument
    add("--heap", type=positive, default=512, metavar="MIB", help="of the node; default 512")
    add("--times", type=positive, default=4, metavar="N", help="heaps of vectors; default 4")
    add("--storage", choices=["auto", "memory", "both"], default="both", help="default both")
    options.add_out(add, "budget.md goes")
    return made


def write(node: processes.Node, vectors: Vectors, batches: range) -> tuple[int, str]:
    """Returns how many batches were acknowledged, and the refusal of the next one, if any."""
    import pyarrow
    from pyarrow import flight

    def record_batches() -> Iterator[Any]:
        for number in batches:
            components = pyarrow.array(vectors.batch(number).ravel())
            yield pyarrow.record_batch(
                {
                    "id": pyarrow.array(range(number * BATCH, (number + 1) * BATCH), "int64"),
                    "v": pyarrow.FixedSizeListArray.from_arrays(components, DIMENSION),
                }
            )

    taken = 0
    descriptor = flight.FlightDescriptor.for_path("vectors")
    try:
        with flight.connect(f"grpc://127.0.0.1:{node.flight}") as client:
            writer, acknowledgements = client.do_put(descriptor, next(record_batches()).schema)
            with writer:
                for batch in record_batches():
                    writer.write_batch(batch)
                    if acknowledgements.read() is None:
                        break  # Closing the stream raises what ended it.
                    taken += 1
    except pyarrow.ArrowException as e:
        return taken, str(e).split(". gRPC client debug context")[0]
    return taken, ""


def recall(node: processes.Node, vectors: Vectors, batches: range, truth: Any) -> float:
    """Also requires exactly the records of these batches."""
    records = json.loads(node.ask(COLLECTION))["statistics"]["records"]
    if records != len(batches) * BATCH:
        raise Refused(f"the node has {records:,} records; expected {len(batches) * BATCH:,}")
    found = 0
    for query, nearest in zip(vectors.queries, truth, strict=True):
        answer = json.loads(node.ask(f"{COLLECTION}/search", {"vector": query.tolist(), "k": K}))
        found += len({each["id"] for each in answer["results"][0]["neighbors"]} & set(nearest))
    return found / (K * QUERIES)


def make_room(node: processes.Node, vectors: Vectors, taken: int) -> range:
    """Deletes the first half of what a full node has taken, and writes on. Returns what it has."""
    for number in range(taken // 2):
        ids = list(range(number * BATCH, (number + 1) * BATCH))
        node.ask(f"{COLLECTION}/records/delete", {"ids": ids})
    _, refusal = write(node, vectors, range(taken, taken + 1))
    if refusal:
        raise Refused(f"a write was refused after half of the records were deleted: {refusal}")
    return range(taken // 2, taken + 1)


def fill(node: processes.Node, vectors: Vectors, storage: str) -> Outcome:
    field = {"dimension": DIMENSION, "metric": "euclidean", "storage": storage}
    node.ask("/v1/collections", {"name": "vectors", "vectors": {"v": field}})
    say(f"storage {storage}: sending {vectors.batches * BATCH:,} vectors")
    taken, refusal = write(node, vectors, range(vectors.batches))
    cpu_seconds = processes.cpu_seconds(node.process)
    if storage == "auto" and refusal:
        raise Refused(f"a write was refused after {taken * BATCH:,} vectors: {refusal}")
    if storage == "memory" and "not enough memory" not in refusal:
        raise Refused(f"{taken * BATCH:,} vectors were taken, and then: {refusal or 'no refusal'}")
    kept = range(taken)
    truth = vectors.nearest(kept)
    before = recall(node, vectors, kept, truth)
    if refusal:
        kept = make_room(node, vectors, taken)
        truth = vectors.nearest(kept)
    node.kill()
    began = time.monotonic()
    node.start()
    node.await_ready()
    seconds = time.monotonic() - began
    after = recall(node, vectors, kept, truth)
    sent = vectors.batches * BATCH
    return Outcome(storage, sent, taken * BATCH, cpu_seconds, before, seconds, after, refusal)


def measure(vectors: Vectors, storage: str) -> Outcome:
    with processes.cluster(1, kernels.WORK / "budget" / storage) as (node,):
        outcome = fill(node, vectors, storage)
        if "OutOfMemoryError" in node.log.read_text(encoding="utf-8"):
            raise Refused(f"the node ran out of memory; see {node.log}")
    return outcome


def main() -> None:
    settings = parser().parse_args()
    environment.enter("budget")
    environment.install("pyarrow")
    flags = os.environ.get("VICINAL_JAVA_OPTS", "")
    os.environ["VICINAL_JAVA_OPTS"] = f"{flags} -Xmx{settings.heap}m"
    vectors = Vectors(-(-settings.times * settings.heap * tables.MIB // (4 * DIMENSION * BATCH)))
    storages = ["auto", "memory"] if settings.storage == "both" else [settings.storage]
    outcomes = [measure(vectors, storage) for storage in storages]
    heads = ["storage", "sent", "taken", "node's CPU, s", "recall@10", "restart, s", "recall after"]
    table = tables.table(heads, [outcome.cells() for outcome in outcomes])
    refusals = [f"The refusal: `{each.refusal}`" for each in outcomes if each.refusal]
    words = f"A node with {settings.heap} MiB of heap, and vectors of {DIMENSION} components."
    words = " ".join([words, *refusals])
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "budget", words, table, command)
    print("\n".join(refusals))
    least = min(min(each.recall, each.recall_afterwards) for each in outcomes)
    if least < LEAST_RECALL:
        raise Refused(f"recall@10 is {least:.3f}; expected {LEAST_RECALL} or more")


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
