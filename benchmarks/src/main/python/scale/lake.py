"""Searches of the same rows on a distant S3 store: an attached directory, and LanceDB's table."""

import dataclasses
import shutil
import statistics
import time
from collections.abc import Callable
from typing import Any

from ann.commandline import say

from scale import directories, store, trials
from scale.data import Blends
from scale.engines import Effort, Engine, Lance, Vicinal, resident
from scale.store import Store

COLD_SEARCHES = 11
# The first trials only warm the compilers and the connections.
LEAD = 5
WARM_ROUNDS = 7


@dataclasses.dataclass
class Reader:
    """An engine on the store, and the function that opens its data with empty caches."""

    engine: Engine
    reopen: Callable[[], None]
    effort: Effort


def _trial(s3: Store, reader: Reader, queries: Any) -> tuple[float, ...]:
    """The seconds of opening with a first search, and then the figures of the next search."""
    began = time.perf_counter()
    reader.reopen()
    reader.engine.search(queries[0], reader.effort)
    first = time.perf_counter() - began
    s3.exchanges.clear()
    began = time.perf_counter()
    reader.engine.search(queries[1], reader.effort)
    took, seen = time.perf_counter() - began, list(s3.exchanges)
    return first, took, store.rounds(seen), len(seen), sum(each.answer_bytes for each in seen)


def _cold(s3: Store, readers: list[Reader], queries: Any) -> dict[str, dict[str, str]]:
    """The column of each reader: medians of trials in which the readers take turns."""
    turns = [
        [_trial(s3, reader, queries[2 * trial :]) for reader in readers]
        for trial in range(LEAD + COLD_SEARCHES)
    ][LEAD:]
    columns = {}
    for reader, own in zip(readers, zip(*turns, strict=True), strict=True):
        first, took, rounds, requests, read = map(statistics.median, zip(*own, strict=True))
        columns[reader.engine.name] = {
            "opening and a first search": f"{1000 * first:,.0f} ms",
            "the next search": f"{1000 * took:,.0f} ms",
            "its requests": f"{requests:.0f}, with {read / trials.MB:.1f} MB",
            "their longest chain": f"{rounds:.0f}",
        }
    return columns


def _rounds(attached: Vicinal, blends: Blends, effort: Effort) -> float:
    """The mean of searches that begin with an empty cache."""
    before = attached.node.metric("vicinal_lake_rounds_total")
    for query in blends.queries[:COLD_SEARCHES]:
        attached.search(query, effort)
    return float(attached.node.metric("vicinal_lake_rounds_total") - before) / COLD_SEARCHES


def _warm(
    attached: Vicinal, effort: Effort, local: Vicinal, local_effort: Effort, blends: Blends
) -> float:
    """The ratio of their CPU for the same queries, once the cache has their pages."""
    truth = blends.truth["all"]
    trials.run(attached, blends.queries, effort, truth)
    with resident(local.folder):
        ratios = [
            trials.run(attached, blends.queries, effort, truth)[1]
            / trials.run(local, blends.queries, local_effort, truth)[1]
            for _ in range(LEAD + WARM_ROUNDS)
        ]
    return statistics.median(ratios[LEAD:])


def compare(
    s3: Store, local: Vicinal, lance: Lance | None, blends: Blends, efforts: dict[str, Effort]
) -> dict[str, dict[str, str]]:
    """The column of each engine. LanceDB has the same index as locally, and so the same effort."""
    directory = s3.folder / "directory"
    with directories.session(s3.folder) as spark:
        seconds = directories.build(spark, blends.record_batches(), directory)
    location = s3.upload(directory)
    shutil.rmtree(directory)
    attached = Vicinal(local.node, "auto", "attached")
    attached.attach(location)

    def attach_again() -> None:
        attached.drop()
        attached.attach(location)

    effort, recall = trials.cheapest(attached, blends.queries, blends.truth["all"])
    warm = _warm(attached, effort, local, efforts[local.name], blends)
    readers = [Reader(attached, attach_again, effort)]
    if lance:
        table, options = s3.upload(lance.folder), s3.lance_options()
        readers.append(Reader(lance, lambda: lance.open(table, options), efforts[lance.name]))
    columns = _cold(s3, readers, blends.cold_queries)
    attach_again()
    rounds = _rounds(attached, blends, effort)
    columns[attached.name] = {
        "CPU of Spark to build": f"{seconds:.0f} s, {attached.segments()} segments",
        "effort and recall@10": f"ef {effort['ef']}, {recall:.3f}",
        **columns[attached.name],
        "rounds of a cold search, by the node's count": f"{rounds:.1f}",
        "CPU of a warm search, against the local collection": f"{warm:.2f}",
    }
    say(f"{columns}")
    attached.drop()
    return columns
