"""Directories of several sizes: Spark builds and joins them, and small nodes serve them."""

import contextlib
import pathlib
import shutil
import time
from collections.abc import Iterator
from typing import Any

from ann.commandline import say

from cluster import processes
from scale import data, directories, trials
from scale.engines import Vicinal, resident

HEAP_MIB = 512
JOINED_QUERIES = 100
# The least that a node takes.
LEAST_CACHE_MIB = 16


@contextlib.contextmanager
def _served(directory: pathlib.Path) -> Iterator[Vicinal]:
    cache = max(LEAST_CACHE_MIB, directories.size(directory) // 10 >> 20)
    options = [
        f"--set=lake.locations=file:{directory}",
        f"--set=lake.cache-size={cache}MiB",
        "--set=search.warm-up=0s",
    ]
    folder = directory.with_name(f"node-of-{directory.name}")
    with processes.cluster(1, folder, options=options) as (node,):
        vicinal = Vicinal(node, "auto")
        vicinal.fields, vicinal.folder = [], directory
        vicinal.attach(f"file:{directory}")
        yield vicinal


class _Size:
    """One directory, and the figures that are known of it."""

    def __init__(self, spark: Any, rows: int, folder: pathlib.Path) -> None:
        self.blends = data.ShortBlends(rows)
        self.directory = folder / f"directory-{rows}"
        seconds = directories.build(spark, self.blends.record_batches(), self.directory)
        self.column = {
            "CPU of Spark to load": f"{seconds:.0f} s",
            "size": f"{directories.size(self.directory) / trials.MB:,.0f} MB",
        }
        self._ef = 0

    def serve(self, running: contextlib.ExitStack) -> trials.Round:
        """Starts a node, and finds the ef that reaches the recall."""
        vicinal = running.enter_context(_served(self.directory))
        vicinal.stop()
        began = time.perf_counter()
        vicinal.start()
        vicinal.search(self.blends.spare_queries[-1], {})
        start = time.perf_counter() - began
        running.enter_context(resident(self.directory))
        effort, recall = trials.cheapest(vicinal, self.blends.queries, self.blends.truth)
        self._ef = effort["ef"]
        self.column |= {
            "segments": str(vicinal.segments()),
            "start to first answer": f"{start:.1f} s",
            "effort": f"ef {self._ef}",
            "recall@10": f"{recall:.3f}",
        }
        return trials.searches(vicinal, self.blends.spare_queries, effort)

    def join(self, spark: Any) -> str:
        queries = self.blends.queries[:JOINED_QUERIES]
        found, read = directories.join(spark, self.directory, queries, self._ef)
        recall = data.recall(found, self.blends.truth[:JOINED_QUERIES])
        return f"reads {read / directories.size(self.directory):.1%}, recall {recall:.3f}"


def compare(counts: list[int], folder: pathlib.Path) -> dict[str, dict[str, str]]:
    """A column for each number of rows."""
    with directories.session(folder) as spark:
        sizes = [_Size(spark, rows, folder) for rows in counts]
        with contextlib.ExitStack() as running:
            times = trials.alternate([size.serve(running) for size in sizes])
        for size, (millis, ratio) in zip(sizes, times, strict=True):
            size.column |= {
                "CPU of a search": f"{millis:.2f} ms",
                "the same, against the smaller": f"{ratio:.1f}",
                f"a join of {JOINED_QUERIES} queries": size.join(spark),
            }
            say(f"{size.column}")
            shutil.rmtree(size.directory)
    return {f"{size.blends.rows:,} rows": size.column for size in sizes}
