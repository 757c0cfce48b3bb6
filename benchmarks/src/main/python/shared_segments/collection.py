"""Creates the collections of the trials, writes to them, and waits until their nodes rest."""

import contextlib
import time
from collections.abc import Callable, Iterator
from typing import Any

import pyarrow
from ann.errors import Refused
from pyarrow import flight
from scale import data, engines

from cluster import processes

FORMAT_VERSION = 17


def films() -> Any:
    return data.embeddings(data.shared("movies") / "movie_embeddings.parquet")


def batch(embeddings: Any, number: int) -> Any:
    ids = range(number * data.BATCH, (number + 1) * data.BATCH)
    return pyarrow.record_batch(
        {"id": list(ids), "v": data.vector_column(data.blend(embeddings, number))}
    )


def create(nodes: list[processes.Node], name: str, *, is_shared: bool) -> None:
    if len(nodes) > 1:
        processes.wait(
            "the format version of shared segments",
            lambda: nodes[0].status()["versions"]["agreed"] >= FORMAT_VERSION,
        )
    field = {"dimension": data.DIMENSION, "metric": "cosine", "index": "ivf"}
    nodes[0].ask("/v1/collections", {"name": name, "vectors": {"v": field}, "shared": is_shared})


@contextlib.contextmanager
def stream(node: processes.Node, name: str, schema: Any) -> Iterator[Callable[[Any], None]]:
    """Gives a function that writes a batch, and returns when it is acknowledged."""
    with flight.connect(f"grpc://127.0.0.1:{node.flight}") as client:
        writer, acknowledgements = client.do_put(flight.FlightDescriptor.for_path(name), schema)

        def write(rows: Any) -> None:
            writer.write_batch(rows)
            if acknowledgements.read() is None:
                raise Refused(f"node {node.name} has ended the stream to {name}")

        with writer:
            yield write


def flush(nodes: list[processes.Node], name: str) -> None:
    """A flush seals only the replica that it reaches."""
    for node in nodes:
        node.ask(f"/v1/collections/{name}/flush", b"")


def cpu_at_rest(nodes: list[processes.Node], seconds: int = engines.REST_SECONDS) -> list[float]:
    """The CPU seconds of each node, when all have been idle for so long."""
    seen = [processes.cpu_seconds(node.process) for node in nodes]
    quiet = 0
    while quiet < seconds:
        time.sleep(engines.IDLE_SECONDS)
        before, seen = seen, [processes.cpu_seconds(node.process) for node in nodes]
        most = max(now - then for then, now in zip(before, seen, strict=True))
        is_idle = most < 2 * engines.IDLE_SHARE * engines.IDLE_SECONDS
        quiet = quiet + engines.IDLE_SECONDS if is_idle else 0
    return seen
