"""Acknowledgements and searches of a shared collection, beside a plain one on the same nodes."""

import contextlib
import itertools
import pathlib
import statistics
import time
from typing import Any

import numpy
from ann import tables
from ann.commandline import say
from scale import data, engines, store, trials

from cluster import processes
from shared_segments import collection
from shared_segments.collection import NAMES

ROWS_OF_WRITE = 20
BATCHES_OF_ROUND = 4
WARM_UP_ROUNDS, ROUNDS = 2, 5
# Longer than a leader takes to notice a new segment.
PAUSE_SECONDS = 3
EFFORT = {"ef": 32}


def _round(nodes: list[processes.Node], name: str, batches: list[Any]) -> list[float]:
    """The milliseconds of small writes, while the rows of the round before are uploaded."""
    millis = []
    with contextlib.ExitStack() as streams:
        writers = itertools.cycle(
            [streams.enter_context(engines.stream(n, name, batches[0].schema)) for n in nodes]
        )
        collection.flush(nodes, name)
        for batch in batches:
            for first in range(0, data.BATCH, ROWS_OF_WRITE):
                began = time.perf_counter()
                next(writers)(batch.slice(first, ROWS_OF_WRITE))
                millis.append(1000 * (time.perf_counter() - began))
    engines.await_idle(nodes, PAUSE_SECONDS)
    return millis


def _acknowledgements(nodes: list[processes.Node], rounds: range) -> list[float]:
    """The 99th percentile of each collection, over all rounds."""
    millis: dict[str, list[float]] = {name: [] for name in NAMES}
    for number in rounds:
        numbers = range(number * BATCHES_OF_ROUND, (number + 1) * BATCHES_OF_ROUND)
        batches = [collection.batch(each) for each in numbers]
        for name in sorted(NAMES, reverse=number % 2 == 1):
            millis[name] += _round(nodes, name, batches)
    return [float(numpy.percentile(each, 99)) for each in millis.values()]


def _searches(nodes: list[processes.Node], name: str) -> trials.Round:
    """Each node answers the queries of a round."""
    queries = data.blend(collection.films(), collection.QUERY_BATCH)
    rounds = [trials.searches(collection.client(node, name), queries, EFFORT) for node in nodes]
    return lambda number: statistics.mean(each(number) for each in rounds)


def _line(what: str, millis: list[float]) -> list[str]:
    plain, shared = millis
    return [what, f"{plain:.2f}", f"{shared:.2f}", f"{shared / plain:.2f}"]


def compare(s3: store.Store, folder: pathlib.Path) -> list[str]:
    flags = [*s3.sharing_options(is_distant=True), "--set=search.cache=none"]
    with processes.cluster(3, folder, options=flags) as nodes:
        for name, is_shared in NAMES.items():
            collection.create(nodes, name, is_shared=is_shared)
        say("writes")
        _acknowledgements(nodes, range(WARM_UP_ROUNDS))
        end = WARM_UP_ROUNDS + ROUNDS
        distant = _acknowledgements(nodes, range(WARM_UP_ROUNDS, end))
        say("searches")
        for name in NAMES:
            collection.flush(nodes, name)
        engines.await_idle(nodes, engines.REST_SECONDS)
        searches = trials.alternate([_searches(nodes, name) for name in NAMES])
        say("writes while the store is down")
        s3.is_down = True
        down = _acknowledgements(nodes, range(end, end + ROUNDS))
    lines = [
        _line(f"p99 of an acknowledgement, store {store.DELAY_MILLIS} ms away", distant),
        _line("the same, store down", down),
        _line("CPU of a warm search", [millis for millis, _ in searches]),
    ]
    return list(tables.table(["", "plain, ms", "shared, ms", "against plain"], lines))
