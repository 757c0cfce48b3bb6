"""Compares the searches and writes of two builds, each in a running cluster of three nodes.

The statistic is fixed: the builds take turns at going first, and a result is the median over the
rounds of the ratio of their rates within a round.
"""

import argparse
import contextlib
import itertools
import json
import pathlib
import statistics
import time
from collections.abc import Callable, Sequence

import ingest
import kernels
from ann import tables
from ann.commandline import say
from ann.results import Spread
from filter_cost import await_rest

from cluster import processes
from serve import calls, layouts
from serve.cases import Case

NODES = 3
LOADED_ROWS = 10_000
UPSERTS = 150
UNMEASURED_ROUNDS = 3
# The daily scrub makes its first pass after ten minutes, in the rounds of only one build.
OPTIONS = [*calls.OPTIONS, "--set=scrub.period=none"]

# Does some work, and returns its rate.
Turn = Callable[[], float]


class Build:
    """Prepares the turns of one cluster. Writes go to three shards, whoever leads them."""

    def __init__(
        self,
        client: processes.Client,
        nodes: Sequence[processes.Node],
        settings: argparse.Namespace,
    ) -> None:
        self.client, self.nodes, self.seconds = client, nodes, settings.millis / 1000
        self.loaded: int = min(LOADED_ROWS, settings.rows)
        client.run("fill", nodes[0].flight, "one", 1, 1, settings.rows)
        for node in nodes:
            await_rest(node)

    def rest_searches(self) -> Turn:
        return self._searches(layouts.REST, "rest", self.nodes[0].rest)

    def java_searches(self) -> Turn:
        return self._searches(layouts.JAVA, "flight", self.nodes[0].flight)

    def _searches(self, name: str, way: str, port: int) -> Turn:
        case = Case(name, self.client, way, port, "one", self.nodes)
        case.tune()
        case.warm(self.seconds)
        return lambda: 1e6 / case.turn(self.seconds).cpu

    def loads(self) -> Turn:
        """A turn creates and fills a collection, and ends when every replica has its graph."""
        numbers = itertools.count()

        def turn() -> float:
            name, began = f"load-{next(numbers)}", time.monotonic()
            self.client.run("fill", self.nodes[0].flight, name, NODES, 1, self.loaded)
            for node in self.nodes:
                ingest.await_graph(node)
            rate = self.loaded / (time.monotonic() - began)
            with contextlib.closing(ingest.connection(self.nodes[0])) as rest:
                ingest.call(rest, "DELETE", f"/v1/collections/{name}", None)
            return rate

        return turn

    def upserts(self) -> Turn:
        """A turn writes one small record at a time, equally often through each node."""
        vectors = {"v": {"dimension": 2, "metric": "euclidean"}}
        self.nodes[0].ask("/v1/collections", {"name": "small", "shards": NODES, "vectors": vectors})
        ids = itertools.count()

        def turn() -> float:
            began = time.monotonic()
            for node in self.nodes:
                with contextlib.closing(ingest.connection(node)) as rest:
                    for key in itertools.islice(ids, UPSERTS // NODES):
                        record = {"id": key, "vectors": {"v": [key, key % 7]}}
                        body = json.dumps({"records": [record]}).encode()
                        ingest.call(rest, "POST", "/v1/collections/small/records", body)
            return UPSERTS / (time.monotonic() - began)

        return turn


FIGURES: dict[str, Callable[[Build], Turn]] = {
    "single upserts over REST, per second": Build.upserts,
    "records loaded by the Java client, per second": Build.loads,
    "searches over REST, per CPU second": Build.rest_searches,
    "searches by the Java client, per CPU second": Build.java_searches,
}


def measure(
    client: processes.Client, work: pathlib.Path, settings: argparse.Namespace
) -> list[str]:
    with contextlib.ExitStack() as stack:
        builds = []
        for name, root in (("this", kernels.ROOT), ("other", settings.against)):
            cluster = processes.cluster(NODES, work / name, root / "bin" / "vicinal", OPTIONS)
            builds.append(Build(client, stack.enter_context(cluster), settings))
        rows = []
        for title, prepare in FIGURES.items():
            rows.append([title, *compare([prepare(build) for build in builds], settings.rounds)])
            say(": ".join(rows[-1]))
    return list(tables.table(["", "this build", "the other", "ratio"], rows))


def compare(turns: Sequence[Turn], rounds: int) -> list[str]:
    """The median rate of each of the two builds, and their ratio."""
    rates: tuple[list[float], list[float]] = [], []
    for number in range(UNMEASURED_ROUNDS + rounds):
        for build in (1, 0) if number % 2 else (0, 1):
            rates[build].append(turns[build]())
    this, other = (each[UNMEASURED_ROUNDS:] for each in rates)
    ratio = Spread.of([a / b for a, b in zip(this, other, strict=True)])
    return [*(f"{statistics.median(each):,.0f}" for each in (this, other)), tables.spread(ratio)]
