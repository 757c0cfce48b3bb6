"""The time of a clone and of the replacement of a replica, at one size and at ten times that."""

import json
import pathlib
import shutil
import statistics
import time

from ann import tables
from ann.commandline import say
from scale import data, engines, store

from cluster import processes
from shared_segments import collection

NAME = "blends"
GROWTH = 10
ROUNDS = 3


def _clone(nodes: list[processes.Node], number: int) -> tuple[float, float]:
    """The seconds of a snapshot and its restore, and the bytes that they upload."""
    before = sum(node.metric(collection.UPLOADED) for node in nodes)
    began = time.perf_counter()
    nodes[0].ask(f"/v1/collections/{NAME}/snapshots", {"name": f"s{number}"})
    nodes[0].ask("/v1/restore", {"snapshot": f"{NAME}@s{number}", "collection": f"clone{number}"})
    seconds = time.perf_counter() - began
    engines.await_idle(nodes)
    return seconds, sum(node.metric(collection.UPLOADED) for node in nodes) - before


def _replace(nodes: list[processes.Node]) -> tuple[float, float]:
    """The seconds from the first file on a follower's new disk until it is ready, and its bytes."""
    leader = json.loads(nodes[0].ask("/v1/cluster"))["logs"][1]["leader"]
    node = next(each for each in reversed(nodes) if each.name != leader)
    node.kill()
    shutil.rmtree(node.data)
    node.start()
    processes.wait("the new data directory", node.data.exists, pause=0.01)
    began = time.perf_counter()
    node.await_ready()
    node.ask(f"/v1/collections/{NAME}/count", {"filter": "id >= 0"})
    seconds, copied = time.perf_counter() - began, node.shard_bytes()
    engines.await_idle(nodes)
    return seconds, copied


def _measure(batches: int, flags: list[str], folder: pathlib.Path) -> list[float]:
    say(f"{batches * data.BATCH:,} rows")
    with processes.cluster(3, folder, options=flags) as nodes:
        collection.create(nodes, NAME, is_shared=True)
        collection.load(nodes, NAME, batches)
        # A purge trims the logs. A new replica of the smaller size would else replay its log.
        nodes[0].ask(f"/v1/collections/{NAME}/purge", b"")
        engines.await_idle(nodes)
        replacements = [_replace(nodes) for _ in range(ROUNDS)]
        clones = [_clone(nodes, number) for number in range(ROUNDS)]
    return [
        statistics.median(seconds for seconds, _ in clones),
        sum(uploaded for _, uploaded in clones) / 1e6,
        statistics.median(seconds for seconds, _ in replacements),
        statistics.median(copied for _, copied in replacements) / 1e6,
    ]


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    fewest = -(-rows // (GROWTH * data.BATCH))
    sizes = [fewest, GROWTH * fewest]
    small, large = (_measure(size, s3.sharing_options(prefix=f"{size}"), folder) for size in sizes)
    what = ["a snapshot and its clone, s", "uploads for the clones, MB"]
    what += ["a new replica, s", "files of the new replica, MB"]
    lines = [
        [name, f"{less:.2f}", f"{more:.2f}", f"{more / less:.2f}" if less else ""]
        for name, less, more in zip(what, small, large, strict=True)
    ]
    heads = ["", *(f"{size * data.BATCH:,} rows" for size in sizes), "ratio"]
    return list(tables.table(heads, lines))
