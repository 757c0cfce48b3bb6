"""The measurements of one engine."""

import contextlib
import itertools
import statistics
import time
from collections.abc import Callable
from typing import Any

from ann.commandline import say
from ann.errors import Refused

from scale import data
from scale.data import Blends
from scale.engines import Effort, Engine, Vicinal, evict, io_bytes, resident

LEAST_RECALL = 0.95
TARGETS = (0.9, 0.95, 0.99)
COLD_SEARCHES = 21
MB = 1e6
# The share of checks is measured on so many rows, where a cycle takes a few minutes.
CHECKED_ROWS = 20_000
CHECKED_CYCLES = 2
CHECKED_SECONDS = 1800
# The first half of the rounds warms the compilers and caches.
ROUNDS = 10
NEW_FILTERS = 50

# Runs the round of a number, and returns the milliseconds of CPU for each of its searches.
Round = Callable[[int], float]


def search_seconds(engine: Engine) -> float:
    """Without the JVM's compilers, which a node that has run for long does not have."""
    return engine.cpu_seconds() - engine.compiler_seconds()


def run(engine: Engine, queries: Any, effort: Effort, truth: Any) -> tuple[float, float]:
    """The recall of some queries, and the milliseconds of CPU for each."""
    before = search_seconds(engine)
    found = [engine.search(query, effort) for query in queries]
    return data.recall(found, truth), 1000 * (search_seconds(engine) - before) / len(queries)


def cheapest(engine: Engine, queries: Any, truth: Any) -> tuple[Effort, float]:
    """The cheapest of the first efforts of each ladder that reach the recall, and its recall."""
    reached = []
    for ladder in engine.ladders:
        for effort in ladder:
            recall, millis = run(engine, queries, effort, truth)
            say(f"{engine.name} {effort}: recall {recall:.3f}, {millis:.1f} ms")
            if recall >= LEAST_RECALL:
                reached.append((millis, effort, recall))
                break
    if not reached:
        raise Refused(f"{engine.name} reaches no recall of {LEAST_RECALL}")
    return min(reached, key=lambda each: each[0])[1:]


def searches(engine: Engine, queries: Any, effort: Effort) -> Round:
    """Rounds of equally many queries, each of which is sent once."""
    return lambda number: _millis(engine, [(query, effort) for query in queries[number::ROUNDS]])


def _millis(engine: Engine, requests: list[tuple[Any, Effort]]) -> float:
    before = search_seconds(engine)
    for query, effort in requests:
        engine.search(query, effort)
    return 1000 * (search_seconds(engine) - before) / len(requests)


def alternate(contenders: list[Round]) -> list[tuple[float, float]]:
    """The median milliseconds of each, and its median ratio to the first in the same round."""
    rounds = [[each(number) for each in contenders] for number in range(ROUNDS)][ROUNDS // 2 :]
    return [
        (
            statistics.median(each[place] for each in rounds),
            statistics.median(each[place] / each[0] for each in rounds),
        )
        for place in range(len(contenders))
    ]


def _cold(engine: Engine, blends: Blends, effort: Effort) -> tuple[float, float]:
    """The median milliseconds and MB of searches that each begin with an empty page cache."""
    millis, read = [], []
    for query in blends.cold_queries[:COLD_SEARCHES]:
        evict(engine)
        began, before = time.perf_counter(), io_bytes(engine, "read_bytes")
        engine.search(query, effort)
        millis.append(1000 * (time.perf_counter() - began))
        read.append((io_bytes(engine, "read_bytes") - before) / MB)
    return statistics.median(millis), statistics.median(read)


def load_and_start(engine: Engine, blends: Blends) -> dict[str, str]:
    say(f"{engine.name}: loading {blends.rows:,} rows")
    cpu, written = engine.cpu_seconds(), io_bytes(engine, "write_bytes")
    engine.load(blends)
    cpu, written = engine.cpu_seconds() - cpu, io_bytes(engine, "write_bytes") - written
    say(f"{engine.name}: {cpu:.0f} s of CPU")
    pid, read = engine.pid(), io_bytes(engine, "read_bytes")
    engine.stop()
    evict(engine)
    began = time.perf_counter()
    engine.start()
    engine.search(blends.cold_queries[-1], engine.ladders[0][0])
    start = time.perf_counter() - began
    read = io_bytes(engine, "read_bytes") - (read if pid == engine.pid() else 0)
    loaded = blends.rows * next(blends.record_batches()).nbytes / data.BATCH
    return {
        "CPU to load and index": f"{cpu:.0f} s",
        "bytes written for a byte loaded": f"{written / loaded:.2f}",
        "start to first answer": f"{start:.2f} s, {read / MB:,.0f} MB read",
    }


def compare(
    engines: list[Engine], blends: Blends
) -> tuple[dict[str, dict[str, str]], dict[str, Effort]]:
    """The column of each loaded engine, and the effort that it was searched with."""
    columns: dict[str, dict[str, str]] = {engine.name: {} for engine in engines}
    efforts = {}
    with contextlib.ExitStack() as locked:
        for engine in engines:
            locked.enter_context(resident(engine.folder))
            effort, recall = cheapest(engine, blends.queries, blends.truth["all"])
            efforts[engine.name] = effort
            columns[engine.name] |= {
                "effort": ", ".join(f"{name} {value}" for name, value in effort.items()),
                "recall@10": f"{recall:.3f}",
            }
        warm = alternate(
            [searches(engine, blends.spare_queries, efforts[engine.name]) for engine in engines]
        )
    for engine, (millis, ratio) in zip(engines, warm, strict=True):
        cold_millis, cold_read = _cold(engine, blends, efforts[engine.name])
        columns[engine.name] |= {
            "CPU of a warm search": f"{millis:.2f} ms",
            "the same, against Vicinal": f"{ratio:.2f}",
            "a search with an empty page cache": f"{cold_millis:.1f} ms, {cold_read:.2f} MB read",
        }
    say(f"{columns}")
    return columns, efforts


def filters(node: Vicinal, blends: Blends, effort: Effort) -> list[list[str]]:
    """Recall and CPU without a filter and under each, when it recurs and when it is new."""
    names = [f"{column} < {below}" for column, below in data.FILTERS]
    efforts = [effort, *({**effort, "filter": name} for name in names)]
    with resident(node.folder):
        recalls = [
            run(node, blends.queries, each, blends.truth[name])[0]
            for each, name in zip(efforts, ["all", *names], strict=True)
        ]
        recurring = [searches(node, blends.spare_queries, each) for each in efforts]
        new = [_new_filters(node, blends, effort, *each) for each in data.FILTERS]
        times = alternate(recurring + new)
    labels = ["none", *(f"`{name}`" for name in names)]
    firsts = ["", *(f"{ratio:.1f}" for _, ratio in times[len(recurring) :])]
    rows = [
        [label, f"{recall:.3f}", f"{millis:.2f}", f"{ratio:.1f}", first]
        for label, recall, (millis, ratio), first in zip(
            labels, recalls, times[: len(recurring)], firsts, strict=True
        )
    ]
    say(f"{rows}")
    return rows


def _new_filters(node: Vicinal, blends: Blends, effort: Effort, column: str, below: int) -> Round:
    """Rounds in which no two searches have the same filter, though all pass the same rows."""
    requests = [
        (query, {**effort, "filter": f"{column} BETWEEN {-1 - number} AND {below - 1}"})
        for number, query in enumerate(blends.spare_queries[: NEW_FILTERS * ROUNDS])
    ]
    return lambda number: _millis(node, requests[number::ROUNDS])


def churn(node: Vicinal, blends: Blends, effort: Effort) -> list[str]:
    """The same after three rows in ten were replaced by rows of another kind."""
    drift = data.Drift(blends)
    node.upsert(drift.record_batches())
    with resident(node.folder):
        recall, _ = run(node, drift.queries, effort, drift.truth)
        ((millis, _),) = alternate([searches(node, drift.spare_queries, effort)])
    row = ["none, after 30 % churn with drift", f"{recall:.3f}", f"{millis:.2f}", "", ""]
    say(" ".join(row))
    return row


def targets(node: Vicinal, blends: Blends) -> list[list[str]]:
    """What each target gives queries of another kind, at first and after 500 of them."""
    rows = []
    lead, measured = blends.foreign[: data.FOREIGN_LEAD], blends.foreign[data.FOREIGN_LEAD :]
    few = 100  # Fewer than a node checks at a time.
    firsts = [
        _first_recall(node, measured[: few // len(TARGETS)], target, blends) for target in TARGETS
    ]
    for target, first in zip(TARGETS, firsts, strict=True):
        effort = {"recallTarget": target}
        for query in lead:
            node.search(query, effort)
        node.await_idle()
        recall, millis = run(node, measured, effort, blends.truth["foreign"])
        rows.append([str(target), f"{first:.3f}", f"{recall:.3f}", f"{millis:.2f}"])
        say(" ".join(rows[-1]))
    return rows


def _first_recall(node: Vicinal, queries: Any, target: float, blends: Blends) -> float:
    truth = blends.truth["foreign"][: len(queries)]
    return run(node, queries, {"recallTarget": target}, truth)[0]


def share_of_checks(beside: Vicinal, blends: Blends, index: str) -> list[str]:
    """What checks of recall take of a node's CPU, from the end of one to the end of a later one."""
    node = Vicinal(beside.node, index, f"checked_{index}")
    node.create(itertools.islice(blends.record_batches(), CHECKED_ROWS // data.BATCH))
    ends: list[tuple[float, float]] = []
    checking, was_checking = node.checker_seconds(), False
    deadline = time.monotonic() + CHECKED_SECONDS
    while len(ends) <= CHECKED_CYCLES:
        if time.monotonic() > deadline:
            raise Refused(f"saw only {len(ends)} checks of recall with the index {index}")
        for query in blends.foreign[: data.QUERIES]:
            node.search(query, {"recallTarget": LEAST_RECALL})
        before, checking = checking, node.checker_seconds()
        if was_checking and checking == before:
            ends.append((checking, search_seconds(node)))
        was_checking = checking > before
    node.drop()
    checks, total = (last - first for first, last in zip(ends[0], ends[-1], strict=True))
    row = [f"`{index}`", f"{100 * checks / total:.1f} %"]
    say(" ".join(row))
    return row
