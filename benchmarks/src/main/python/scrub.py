"""The command bin/bench scrub: what a scrub at its default pace costs the rate of searches."""

import dataclasses
import http.client
import itertools
import math
import os
import random
import statistics
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import filter_cost
import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread

from cluster import processes

PROG = "bin/bench scrub"
PATH = "/v1/collections/books"
ROWS = 5_000
DIMENSION = 384
BATCH = 500
# Many short turns, since the speed of a virtual processor drifts within seconds.
PERIOD_SECONDS = 2
WINDOW_SECONDS = 0.125
WARM_UP_PASSES = 20
# Fewer bytes in a window are the small files with which a pass ends.
SCRUBBING_BYTES = 1 << 18


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Keeps all processors of a node busy with searches, while its scrub reads and rests by\n"
        "turns. Compares the searches of each pass with those of the pauses around it.",
        "Prints a table, and writes scrub.md.",
    )
    made.add_argument("--passes", type=positive, default=301, metavar="N", help="default 301")
    options.add_out(made.add_argument, "scrub.md goes")
    return made


@dataclasses.dataclass(frozen=True)
class Window:
    """A short time, and what the node did in it."""

    searches_per_second: float
    is_scrubbing: bool


class Searchers:
    """Connections of which each searches again as soon as it has an answer."""

    def __init__(self, node: processes.Node, connections: int) -> None:
        self.node = node
        self.answers = [0] * connections
        self.ended = threading.Event()

    def search(self, number: int) -> None:
        numbers = random.Random(number)
        connection = http.client.HTTPConnection("127.0.0.1", self.node.rest)
        while not self.ended.is_set():
            request = {"vector": list(numbers.randbytes(DIMENSION)), "k": 10, "ef": 400}
            filter_cost.post(connection, f"{PATH}/search", request)
            self.answers[number] += 1
        connection.close()

    def windows(self) -> Iterator[Window]:
        def reading() -> tuple[float, float, float]:
            read = self.node.metric("vicinal_scrub_read_bytes_total")
            return read, time.monotonic(), sum(self.answers)

        before = reading()
        while True:
            time.sleep(WINDOW_SECONDS)
            now = reading()
            read, seconds, answers = (end - begin for begin, end in zip(before, now, strict=True))
            yield Window(answers / seconds, read > SCRUBBING_BYTES)
            before = now


def fill(node: processes.Node) -> None:
    say(f"writing {ROWS:,} rows")
    vectors = {"v": {"dimension": DIMENSION, "metric": "euclidean"}}
    node.ask("/v1/collections", {"name": "books", "vectors": vectors})
    numbers = random.Random(ROWS)
    connection = http.client.HTTPConnection("127.0.0.1", node.rest)
    for first in range(0, ROWS, BATCH):
        records = [
            {"id": row, "vectors": {"v": list(numbers.randbytes(DIMENSION))}}
            for row in range(first, first + BATCH)
        ]
        filter_cost.post(connection, f"{PATH}/records", {"records": records})
    filter_cost.post(connection, f"{PATH}/flush", {})
    connection.close()


def rates(windows: Iterator[Window]) -> Iterator[float]:
    """Of a pause, a pass, a pause and so on, each without the window in which it began."""
    longest = int(2 * PERIOD_SECONDS / WINDOW_SECONDS)
    runs = itertools.groupby(windows, lambda window: window.is_scrubbing)
    for _, run in itertools.dropwhile(lambda each: each[0], itertools.islice(runs, 1, None)):
        inner = list(itertools.islice(run, longest + 1))[1:]
        if not 0 < len(inner) < longest:
            raise Refused("the scrub did not read and rest by turns; expected an idle machine")
        yield statistics.mean(window.searches_per_second for window in inner)


def measure(node: processes.Node, passes: int) -> list[str]:
    connections = 2 * len(os.sched_getaffinity(0))
    searchers = Searchers(node, connections)
    say(f"searching during {WARM_UP_PASSES + passes} passes")
    with ThreadPoolExecutor(connections) as threads:
        running = [threads.submit(searchers.search, number) for number in range(connections)]
        try:
            last = 2 * (WARM_UP_PASSES + passes) + 1
            turns = list(itertools.islice(rates(searchers.windows()), 2 * WARM_UP_PASSES, last))
        finally:
            searchers.ended.set()
        for each in running:
            each.result()
    pauses, scrubs = turns[0::2], turns[1::2]
    ratios = [
        rate / statistics.mean(around)
        for rate, around in zip(scrubs, itertools.pairwise(pauses), strict=True)
    ]
    medians = (f"{statistics.median(each):,.0f}" for each in (pauses, scrubs))
    return [*medians, tables.spread(Spread.of(ratios)), interval(ratios)]


def interval(values: list[float]) -> str:
    """Holds the true median with a confidence of 95 %, whatever the distribution."""
    ordered = sorted(values)
    outside = max(0, math.floor((len(values) - 1.96 * math.sqrt(len(values))) / 2) - 1)
    return f"{ordered[outside]:.3f} to {ordered[-1 - outside]:.3f}"


def main() -> None:
    settings = parser().parse_args()
    given = ["--set=search.cache=none", f"--set=scrub.period={PERIOD_SECONDS}s"]
    with processes.cluster(1, kernels.WORK / "scrub", options=given) as (node,):
        fill(node)
        row = measure(node, settings.passes)
    heads = ["searches/s in a pause", "during a pass", "ratio", "95 % interval of its median"]
    table = tables.table(heads, [row])
    words = "Searches of a node whose processors are all busy, with and without its scrub."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "scrub", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
