"""Creates the collections of the trials, and makes their rows."""

import functools
from typing import Any

import pyarrow
from scale import data

from cluster import processes

FORMAT_VERSION = 17


@functools.cache
def films() -> Any:
    return data.embeddings(data.shared("movies") / "movie_embeddings.parquet")


def batch(number: int) -> Any:
    ids = range(number * data.BATCH, (number + 1) * data.BATCH)
    return pyarrow.record_batch(
        {"id": list(ids), "v": data.vector_column(data.blend(films(), number))}
    )


def create(nodes: list[processes.Node], name: str, *, is_shared: bool) -> None:
    if len(nodes) > 1:
        processes.wait(
            "the format version of shared segments",
            lambda: nodes[0].status()["versions"]["agreed"] >= FORMAT_VERSION,
        )
    field = {"dimension": data.DIMENSION, "metric": "cosine", "index": "ivf"}
    nodes[0].ask("/v1/collections", {"name": name, "vectors": {"v": field}, "shared": is_shared})


def flush(nodes: list[processes.Node], name: str) -> None:
    """A flush seals only the replica that it reaches."""
    for node in nodes:
        node.ask(f"/v1/collections/{name}/flush", b"")
