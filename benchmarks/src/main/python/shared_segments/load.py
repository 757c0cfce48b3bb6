"""The CPU time of a load on one node, on three replicas, and on three that share."""

import pathlib

from ann import tables
from ann.commandline import say
from scale import data, engines, store

from cluster import processes
from shared_segments import collection

NAME = "blends"
# The nodes, and whether they share, of each way. The first is the one to which ratios refer.
WAYS = {"one node": (1, False), "three replicas": (3, False), "three, shared": (3, True)}
# Former versions keep the segments from before the merge, for which the trial has to wait.
SHORT_RETENTION = "--set=shared.version-retention=10s"


def _load(nodes: list[processes.Node], rows: int) -> list[tuple[float, float]]:
    """The CPU seconds of each node, and those of its JIT compilers among them."""
    # The compilers go on with a node's start for a while.
    engines.await_idle(nodes)
    before = [processes.cpu_seconds(node.process) for node in nodes]
    compiled = [processes.compiler_seconds(node.process) for node in nodes]
    collection.load(nodes, NAME, -(-rows // data.BATCH))
    after = [processes.cpu_seconds(node.process) for node in nodes]
    return [
        (after[place] - before[place], processes.compiler_seconds(node.process) - compiled[place])
        for place, node in enumerate(nodes)
    ]


def _bytes(folder: pathlib.Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


def _bytes_at_rest(bucket: pathlib.Path, segments: int) -> int:
    processes.wait(
        "the store to lose the former segments",
        lambda: len(list(bucket.glob("shared/segments/*/*"))) <= segments,
        pause=1,
    )
    return _bytes(bucket)


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    lines, alone = [], 0.0
    for way, (count, is_shared) in WAYS.items():
        say(way)
        flags = [*s3.sharing_options(), SHORT_RETENTION] if is_shared else []
        with processes.cluster(count, folder, options=flags) as nodes:
            collection.create(nodes, NAME, is_shared=is_shared)
            cpu, compilers = zip(*sorted(_load(nodes, rows), reverse=True), strict=True)
            segments = [collection.client(node, NAME).segments() for node in nodes]
            stored = _bytes_at_rest(s3.folder / "objects" / store.BUCKET, max(segments))
            replica = min(node.shard_bytes() for node in nodes)
            uploaded = sum(node.metric(collection.UPLOADED) for node in nodes)
        alone = alone or sum(cpu)
        lines.append(
            [
                way,
                ", ".join(map(str, segments)),
                " + ".join(f"{each:.0f}" for each in cpu),
                " + ".join(f"{each:.0f}" for each in compilers),
                f"{sum(cpu) / alone:.2f}",
                f"{replica / 1e6:,.0f}",
                f"{stored / replica:.2f}" if is_shared else "",
                f"{uploaded / stored:.2f}" if is_shared else "",
            ]
        )
    heads = ["way", "segments", "CPU of each node, s", "of which JIT", "against one node"]
    heads += ["smallest replica, MB", "store against that", "uploads against store"]
    return list(tables.table(heads, lines))
