"""One way to search one server, and how it is tuned, warmed and measured."""

import bisect
import dataclasses
from collections.abc import Sequence
from typing import Any, Protocol

from ann.commandline import say
from ann.errors import Refused

from cluster import processes

RECALL = 0.95
WIDTHS = (*range(10, 32), *range(32, 64, 4), *range(64, 257, 16))
RESTING_SHARE = 0.05
MOST_WARM_UP_TURNS = 150
# Before so many, idle compilers only mean that no code is hot yet.
LEAST_WARM_UP_QUERIES = 20_000


class Load(Protocol):
    """Takes the commands of ServeLoad."""

    def run(self, *words: Any) -> Any: ...


@dataclasses.dataclass(frozen=True)
class Turn:
    """Times are in microseconds; CPU and bytes are those of one query, the JIT's apart."""

    cpu: float
    jit: float
    network_bytes: float
    rate: float
    recall: float
    p50: float
    p99: float


@dataclasses.dataclass
class Case:
    """CPU time is that of all the nodes, and of the other processes with their children.

    Where cases take turns, one with a pacer searches at the rate of that one's last turn.
    """

    name: str
    client: Load
    way: str
    port: int
    collection: str
    nodes: Sequence[processes.Node] = ()
    others: Sequence[int] = ()
    ef: int = WIDTHS[0]
    recall: float = 0.0
    turns: list[Turn] = dataclasses.field(default_factory=list)
    pacer: Case | None = None

    def turn(self, seconds: float, connections: int = 1, rate: int = 0) -> Turn:
        """A closed loop, or an open one at a rate. Without seconds, each query once."""
        self.client.run("connect", self.way, self.port, self.collection, self.ef, connections)
        pids = [node.process.pid for node in self.nodes if node.process]
        meters = processes.Meters([*pids, *self.others], self.others)
        cpu, sent = meters.cpu_seconds(), processes.loopback_bytes()
        compiled = self.compiler_seconds()
        run = self.client.run("run", round(1000 * seconds), rate)
        jit = self.compiler_seconds() - compiled
        return Turn(
            cpu=(meters.cpu_seconds() - cpu - jit) / run["queries"] * 1e6,
            jit=jit / run["queries"] * 1e6,
            network_bytes=(processes.loopback_bytes() - sent) / run["queries"],
            rate=run["queries"] / run["seconds"],
            recall=run["recall"],
            p50=run["p50"],
            p99=run["p99"],
        )

    def tune(self) -> None:
        """Takes the least ef that reaches the recall."""

        def reaches(ef: int) -> bool:
            self.ef = ef
            self.recall = self.turn(0).recall
            return self.recall >= RECALL

        if not reaches(WIDTHS[bisect.bisect_left(WIDTHS[:-1], True, key=reaches)]):
            raise Refused(f"{self.name} has recall {self.recall} at most; expected {RECALL}")

    def warm(self, seconds: float) -> None:
        """Searches until the nodes' compilers rest."""
        say(f"warming up: {self.name}")
        queries = 0.0
        for _ in range(MOST_WARM_UP_TURNS):
            before = self.compiler_seconds()
            queries += self.turn(seconds, 1 if self.way == "batch" else 8).rate * seconds
            resting = self.compiler_seconds() - before <= RESTING_SHARE * seconds
            if resting and (queries >= LEAST_WARM_UP_QUERIES or not self.nodes):
                return
        say("the compilers still work")

    def compiler_seconds(self) -> float:
        return float(sum(processes.compiler_seconds(node.process) for node in self.nodes))
