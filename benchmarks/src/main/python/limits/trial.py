"""Makes a request, and watches the node meanwhile."""

import collections
import dataclasses
import http.client
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import processes
from limits.inputs import Input

# Of a refusal, for each client.
MOST_CPU_SECONDS = 2
PROBE_TIMEOUT_SECONDS = 10
PROBE_PAUSE_SECONDS = 0.1
# A node that takes less than this share of a processor has stopped working.
IDLE_SHARE = 0.25
IDLE_SECONDS = 0.2


@dataclasses.dataclass(frozen=True)
class Result:
    """How an input ended for each of its clients. No probe time means that a probe failed."""

    name: str
    outcomes: list[str]
    cpu_seconds: float
    slowest_probe: float | None

    def passed(self) -> bool:
        refused = not {"served", "left"} & set(self.outcomes)
        return (
            self.slowest_probe is not None
            and not any(outcome.startswith("broken") for outcome in self.outcomes)
            and not (refused and self.cpu_seconds > MOST_CPU_SECONDS * len(self.outcomes))
        )

    def cells(self) -> list[str]:
        counts = collections.Counter(self.outcomes).most_common()
        several = len(self.outcomes) > 1
        return [
            self.name,
            ", ".join(f"{count} {outcome}" if several else outcome for outcome, count in counts),
            f"{self.cpu_seconds:.1f}",
            "silent" if self.slowest_probe is None else f"{self.slowest_probe:.2f}",
        ]


def run(node: processes.Node, sent: Input) -> Result:
    """The processor time is counted until the node rests, so it has what outlasts the request."""
    done = threading.Event()
    before = _cpu_seconds(node)
    with ThreadPoolExecutor(sent.clients + 1) as threads:
        probes = threads.submit(_probe, node.rest, done)
        try:
            outcomes = list(threads.map(lambda _: sent.request(), range(sent.clients)))
            await_rest(node)
        finally:
            done.set()
    return Result(sent.name, outcomes, max(0, _cpu_seconds(node) - before), probes.result())


def await_rest(node: processes.Node) -> None:
    def rests() -> bool:
        before = _cpu_seconds(node)
        time.sleep(IDLE_SECONDS)
        return _cpu_seconds(node) - before < IDLE_SHARE * IDLE_SECONDS

    processes.wait("the node to stop working", rests, pause=0)


def _cpu_seconds(node: processes.Node) -> float:
    return float(processes.cpu_seconds(node.process) - processes.compiler_seconds(node.process))


def _probe(port: int, done: threading.Event) -> float | None:
    slowest = 0.0
    while not done.is_set():
        began = time.monotonic()
        connection = http.client.HTTPConnection("127.0.0.1", port, PROBE_TIMEOUT_SECONDS)
        try:
            connection.request("GET", "/livez")
            if connection.getresponse().status != 200:
                return None
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        slowest = max(slowest, time.monotonic() - began)
        done.wait(PROBE_PAUSE_SECONDS)
    return slowest
