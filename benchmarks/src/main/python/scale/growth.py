"""One size of a directory: Spark builds and joins it, and a small node serves it."""

import pathlib
import shutil
import time

from ann.commandline import say

from cluster import processes
from scale import data, directories, trials
from scale.engines import Vicinal, resident

HEAP_MIB = 512
JOINED_QUERIES = 100
# The least that a node takes.
LEAST_CACHE_MIB = 16


def _serve(directory: pathlib.Path, blends: data.ShortBlends) -> tuple[dict[str, str], int]:
    """The node's figures, and the ef that reaches the recall."""
    cache = max(LEAST_CACHE_MIB, directories.size(directory) // 10 >> 20)
    options = [
        f"--set=lake.locations=file:{directory}",
        f"--set=lake.cache-size={cache}MiB",
        "--set=search.warm-up=0s",
    ]
    with processes.cluster(1, directory.with_name("node"), options=options) as (node,):
        vicinal = Vicinal(node, "auto")
        vicinal.fields, vicinal.folder = [], directory
        vicinal.attach(f"file:{directory}")
        vicinal.stop()
        began = time.perf_counter()
        vicinal.start()
        vicinal.search(blends.spare_queries[-1], {})
        start = time.perf_counter() - began
        with resident(directory):
            effort, recall = trials.cheapest(vicinal, blends.queries, blends.truth)
            millis = trials.warm_millis(vicinal, blends.spare_queries, effort)
        return {
            "segments": str(vicinal.segments()),
            "start to first answer": f"{start:.1f} s",
            "effort": f"ef {effort['ef']}",
            "recall@10": f"{recall:.3f}",
            "CPU of a search": f"{millis:.2f} ms",
        }, effort["ef"]


def measure(rows: int, folder: pathlib.Path) -> dict[str, str]:
    """The column of so many rows."""
    blends = data.ShortBlends(rows)
    directory = folder / f"directory-{rows}"
    with directories.session(folder) as spark:
        seconds = directories.build(spark, blends.record_batches(), directory)
        size = directories.size(directory)
        say(f"{seconds:.0f} s of CPU, {size / trials.MB:,.0f} MB")
        served, ef = _serve(directory, blends)
        found, read = directories.join(spark, directory, blends.queries[:JOINED_QUERIES], ef)
    shutil.rmtree(directory)
    recall = data.recall(found, blends.truth[:JOINED_QUERIES])
    column = {
        "CPU of Spark to load": f"{seconds:.0f} s",
        "size": f"{size / trials.MB:,.0f} MB",
        **served,
        f"a join of {JOINED_QUERIES} queries": f"reads {read / size:.1%}, recall {recall:.3f}",
    }
    say(f"{column}")
    return column
