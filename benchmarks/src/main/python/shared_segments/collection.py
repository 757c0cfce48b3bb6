"""Creates the collections of the trials, and makes their rows."""

import functools
from typing import Any

import pyarrow
from scale import data, engines

from cluster import processes

FORMAT_VERSION = 17
# The collections that are compared on the same nodes, and whether each is shared.
NAMES = {"plain": False, "shared": True}
# The number of a batch that no collection reaches.
QUERY_BATCH = 1 << 30
# A shared shard may begin its merge at rest as late as a minute after its last segment.
REST_SECONDS = 2 * engines.REST_SECONDS
UPLOADED = 'vicinal_shared_bytes_total{direction="upload"}'


@functools.cache
def films() -> Any:
    return data.embeddings(data.shared("movies") / "movie_embeddings.parquet")


def ids(number: int) -> range:
    return range(number * data.BATCH, (number + 1) * data.BATCH)


def batch(number: int, *, vectors_of: int | None = None) -> Any:
    """The rows of a batch, with their own vectors or with those of another batch."""
    vectors = data.blend(films(), number if vectors_of is None else vectors_of)
    return pyarrow.record_batch({"id": list(ids(number)), "v": data.vector_column(vectors)})


def create(nodes: list[processes.Node], name: str, *, is_shared: bool) -> None:
    if len(nodes) > 1:
        processes.wait(
            "the format version of shared segments",
            lambda: nodes[0].status()["versions"]["agreed"] >= FORMAT_VERSION,
        )
    field = {"dimension": data.DIMENSION, "metric": "cosine", "index": "ivf"}
    definition = {"name": name, "vectors": {"v": field}, "attributes": {"patched": "boolean"}}
    nodes[0].ask("/v1/collections", definition | {"shared": is_shared})


def client(node: processes.Node, name: str) -> engines.Vicinal:
    """Its searches return only ids."""
    engine = engines.Vicinal(node, "ivf", name)
    engine.fields = []
    return engine


def load(nodes: list[processes.Node], name: str, batches: int) -> None:
    """Streams the first batches, and returns when they are sealed and merged."""
    with engines.stream(nodes[0], name, batch(0).schema) as write:
        for number in range(batches):
            write(batch(number))
    settle(nodes, name)


def upsert(node: processes.Node, name: str, number: int) -> None:
    """Writes a batch again, with the vectors that it has."""
    with engines.stream(node, name, batch(0).schema) as write:
        write(batch(number))


def settle(nodes: list[processes.Node], name: str) -> None:
    flush(nodes, name)
    engines.await_idle(nodes, REST_SECONDS)


def flush(nodes: list[processes.Node], name: str) -> None:
    """A flush seals only the replica that it reaches."""
    for node in nodes:
        node.ask(f"/v1/collections/{name}/flush", b"")
