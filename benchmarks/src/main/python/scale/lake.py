"""Searches of the same rows on a distant S3 store: an attached directory, and LanceDB's table."""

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


def _cold(
    s3: Store, engine: Engine, reopen: Callable[[], None], queries: Any, effort: Effort
) -> dict[str, str]:
    """Medians of trials that each begin with empty caches."""
    firsts, seconds = [], []
    for trial in range(LEAD + COLD_SEARCHES):
        began = time.perf_counter()
        reopen()
        engine.search(queries[2 * trial], effort)
        firsts.append(time.perf_counter() - began)
        s3.exchanges.clear()
        began = time.perf_counter()
        engine.search(queries[2 * trial + 1], effort)
        took, seen = time.perf_counter() - began, list(s3.exchanges)
        read = sum(each.answer_bytes for each in seen)
        seconds.append((took, store.rounds(seen), len(seen), read))
    took, rounds, requests, read = map(statistics.median, zip(*seconds[LEAD:], strict=True))
    column = {
        "opening and a first search": f"{1000 * statistics.median(firsts[LEAD:]):,.0f} ms",
        "the next search": f"{1000 * took:,.0f} ms",
        "its requests": f"{requests:.0f}, with {read / trials.MB:.1f} MB",
        "their longest chain": f"{rounds:.0f}",
    }
    say(f"{engine.name}: {column}")
    return column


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
    column = {
        "CPU of Spark to build": f"{seconds:.0f} s, {attached.segments()} segments",
        "effort and recall@10": f"ef {effort['ef']}, {recall:.3f}",
        **_cold(s3, attached, attach_again, blends.cold_queries, effort),
    }
    attach_again()
    rounds = _rounds(attached, blends, effort)
    column["rounds of a cold search, by the node's count"] = f"{rounds:.1f}"
    column["CPU of a warm search, against the local collection"] = f"{warm:.2f}"
    columns = {local.name: column}
    say(f"{columns}")
    attached.drop()
    if lance:
        table = s3.upload(lance.folder)
        columns[lance.name] = _cold(
            s3,
            lance,
            lambda: lance.open(table, s3.lance_options()),
            blends.cold_queries,
            efforts[lance.name],
        )
    return columns
