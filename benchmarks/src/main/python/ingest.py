"""The command bin/bench ingest: how fast a node takes writes, and its searches meanwhile.

The statistic is fixed: each round measures both builds on new nodes, in alternating order, and
a result is the median over the rounds of the ratio within a round.
"""

import argparse
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

import kernels
from ann import clusters, commandline, engines, environment, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread, percentile

from cluster import processes

PROG = "bin/bench ingest"
FLINK_WRITER = "io.vicinal.benchmarks.StreamCopy"
SEED = 1
K = 10
THIS, OTHER = "this", "other"
# The first searches of a phase count for its recall.
RECALL_QUERIES = 100
LEAST_SEARCHES = 500
POLL_SECONDS = 0.25

Figures = dict[str, float]
# A two-dimensional array of NumPy, which is imported once its environment is entered.
Vectors = Any

FIGURES = {
    "burst": ("burst, records/s", ",.0f"),
    "sustained": ("sustained, records/s", ",.0f"),
    "cpu": ("sustained, node CPU µs a record", ",.1f"),
    "tail": ("tail after the burst, rows", ",.0f"),
    "recall_tail": ("recall@10 after the burst", ".3f"),
    "recall_idle": ("recall@10 idle", ".3f"),
    "p99_idle": ("p99 idle, ms", ".2f"),
    "tail_over_idle": ("p99 after the burst / idle", ".2f"),
    "writing_over_idle": ("p99 during writes / idle", ".2f"),
}
COMPARED = ("burst", "sustained", "cpu")


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Writes vectors to a node over Arrow Flight, in a burst and for long, and searches\n"
        "while their graph is built. Linux only.",
        "Writes ingest.md, and ends with all figures as one line of JSON.",
    )
    add = made.add_argument
    add("--burst", type=positive, default=100_000, metavar="N", help="rows; default 100000")
    add("--rows", type=positive, default=1_000_000, metavar="N", help="sustained; default 1000000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--vectors", type=pathlib.Path, metavar="FILE", help=".fvecs or .bvecs; default clusters")
    add("--batch", type=positive, default=1000, metavar="N", help="rows of a batch; default 1000")
    add("--warm-up", type=positive, default=50_000, metavar="N", help="rows; default 50000")
    add("--rate", type=positive, default=100, metavar="N", help="searches a second; default 100")
    add("--heap", type=positive, default=4096, metavar="MIB", help="of the node; default 4096")
    add("--rounds", type=positive, default=3, metavar="N", help="default 3")
    add("--flink", action="store_true", help="write the sustained stream through Flink's sink")
    add("--against", type=pathlib.Path, metavar="PATH", help="another checkout, which is built")
    options.add_out(add, "ingest.md goes")
    return made


def parse(arguments: list[str]) -> argparse.Namespace:
    settings = parser().parse_args(arguments)
    if settings.against and not (settings.against / "bin" / "vicinal").is_file():
        raise Refused(f"--against {settings.against}; expected a checkout with bin/vicinal", 2)
    given = settings.vectors
    if given and not (given.is_file() and given.suffix in (".fvecs", ".bvecs")):
        raise Refused(f"--vectors {given}; expected a .fvecs or .bvecs file", 2)
    if sys.platform != "linux":
        raise Refused(f"this is {sys.platform}; expected Linux, whose processor times are read")
    return settings


def data(settings: argparse.Namespace) -> tuple[Vectors, Vectors]:
    """Rows and queries. The queries of a file are its last vectors."""
    count = max(settings.rows, 2 * settings.burst, settings.warm_up)
    if not settings.vectors:
        rows, queries = clusters.vectors(count, settings.dimension, SEED)
        return rows, queries
    from ann import texmex

    read = texmex.read(settings.vectors)
    if len(read) < count + clusters.QUERIES:
        raise Refused(
            f"{settings.vectors} has {len(read)} vectors; expected {count + clusters.QUERIES},"
            " or less for --rows, --burst and --warm-up",
            2,
        )
    return read[:count].astype("f4"), read[-clusters.QUERIES :].astype("f4")


class Collection:
    """A collection of one shard with the default index, which takes rows in their order."""

    def __init__(self, node: processes.Node, name: str, rows: Vectors, batch: int) -> None:
        self.node, self.name, self.rows, self.batch = node, name, rows, batch
        self.written = 0
        vectors = {"v": {"dimension": rows.shape[1], "metric": "euclidean"}}
        node.ask("/v1/collections", {"name": name, "shards": 1, "vectors": vectors})

    def write(self, count: int) -> None:
        """Sends the next rows through one stream, and returns when all are acknowledged."""
        import numpy
        import pyarrow
        from pyarrow import flight

        first, self.written = self.written, self.written + count
        components = pyarrow.array(self.rows[first : self.written].ravel())
        vectors = pyarrow.FixedSizeListArray.from_arrays(components, self.rows.shape[1])
        table = pyarrow.table({"id": numpy.arange(first, self.written), "v": vectors})
        with (
            flight.connect(f"grpc://127.0.0.1:{self.node.flight}") as client,
            concurrent.futures.ThreadPoolExecutor(1) as thread,
        ):
            writer, answers = client.do_put(
                flight.FlightDescriptor.for_path(self.name), table.schema
            )
            with writer:
                acknowledged = thread.submit(upserted, answers)
                writer.write_table(table, max_chunksize=self.batch)
                writer.done_writing()
                done = acknowledged.result()
        if done != count:
            raise Refused(f"{done} records were acknowledged; expected {count}")

    def drop(self) -> None:
        with contextlib.closing(connection(self.node)) as rest:
            call(rest, "DELETE", f"/v1/collections/{self.name}", None)


def upserted(answers: Any) -> int:
    total = 0
    while (answer := answers.read()) is not None:
        total += json.loads(answer.to_pybytes())["upserted"]
    return total


def connection(node: processes.Node) -> http.client.HTTPConnection:
    return http.client.HTTPConnection("127.0.0.1", node.rest, processes.PATIENCE_SECONDS)


def call(rest: http.client.HTTPConnection, method: str, path: str, body: bytes | None) -> bytes:
    rest.request(method, path, body, {"Content-Type": "application/json"})
    answer = rest.getresponse()
    text = answer.read()
    if answer.status >= 300:
        raise Refused(f"{method} {path} failed with status {answer.status}: {text.decode()}")
    return text


def tail(node: processes.Node) -> float:
    """Rows that wait for their graph; a build without the metric has none."""
    found = re.search(r"^vicinal_unindexed_rows (\S+)$", node.ask("/metrics"), re.MULTILINE)
    return float(found[1]) if found else 0


def await_graph(node: processes.Node) -> None:
    processes.wait("the tail to be linked", lambda: tail(node) == 0, POLL_SECONDS)


class Searches:
    """Searches of a collection at a fixed rate, over REST and by one connection."""

    def __init__(self, collection: Collection, queries: Vectors, rate: int) -> None:
        self.collection, self.rate = collection, rate
        self.bodies = [json.dumps({"vector": each.tolist(), "k": K}).encode() for each in queries]
        self.answers: list[bytes] = []

    def during(self, work: Callable[[], object], least: int = LEAST_SEARCHES) -> float:
        """The p99 in milliseconds, from when each was due: a stall counts for all it delays."""
        path = f"/v1/collections/{self.collection.name}/search"
        latencies: list[float] = []
        self.answers = []
        with (
            contextlib.closing(connection(self.collection.node)) as rest,
            concurrent.futures.ThreadPoolExecutor(1) as thread,
        ):
            working = thread.submit(work)
            start = time.monotonic()
            for number in itertools.count():
                if working.done() and number >= least:
                    break
                due = start + number / self.rate
                time.sleep(max(0, due - time.monotonic()))
                self.answers.append(
                    call(rest, "POST", path, self.bodies[number % len(self.bodies)])
                )
                latencies.append(1000 * (time.monotonic() - due))
            working.result()
        return float(percentile(latencies, 99))

    def recall(self, truth: Vectors) -> float:
        """Of the first searches of the last phase."""
        found = 0
        for answer, nearest in zip(self.answers, truth, strict=False):
            neighbors = json.loads(answer)["results"][0]["neighbors"]
            found += len({each["id"] for each in neighbors} & set(nearest.tolist()))
        return found / (K * len(truth))


class Trial:
    """All measurements of one build, on a new node."""

    def __init__(self, settings: argparse.Namespace, rows: Vectors, queries: Vectors) -> None:
        from ann import exact

        self.settings, self.rows, self.queries = settings, rows, queries
        self.truth = exact.nearest(rows[: settings.burst], queries[:RECALL_QUERIES], "euclidean", K)

    def run(self, checkout: pathlib.Path) -> Figures:
        launcher = checkout / "bin" / "vicinal"
        with processes.cluster(1, kernels.WORK / "ingest", launcher) as (node,):
            self._warm_up(node)
            # The compilers would take the core that the measured burst leaves to searches.
            self._burst(node)
            return self._burst(node) | self._sustained(node)

    def _warm_up(self, node: processes.Node) -> None:
        """Java compiles what writes and searches take, with a tail and without."""
        collection = Collection(node, "warm", self.rows, self.settings.batch)
        searches = Searches(collection, self.queries, sys.maxsize)
        collection.write(self.settings.warm_up)
        searches.during(lambda: await_graph(node), self.settings.warm_up // 3)
        collection.drop()

    def _burst(self, node: processes.Node) -> Figures:
        collection = Collection(node, "burst", self.rows, self.settings.batch)
        searches = Searches(collection, self.queries, self.settings.rate)
        began = time.monotonic()
        collection.write(self.settings.burst)
        figures = {"burst": self.settings.burst / (time.monotonic() - began), "tail": tail(node)}
        with_tail = searches.during(lambda: await_graph(node))
        figures["recall_tail"] = searches.recall(self.truth)
        idle = searches.during(lambda: None, max(LEAST_SEARCHES, len(searches.answers)))
        figures["recall_idle"] = searches.recall(self.truth)
        writing = searches.during(lambda: collection.write(self.settings.burst), 1)
        collection.drop()
        return figures | {
            "p99_idle": idle,
            "tail_over_idle": with_tail / idle,
            "writing_over_idle": writing / idle,
        }

    @contextlib.contextmanager
    def _writer(self, collection: Collection) -> Iterator[Callable[[int], object]]:
        """Yields a function that writes so many rows. Flink is started and warmed up before."""
        if not self.settings.flink:
            yield collection.write
            return
        node = collection.node
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "vectors")
            self.rows.astype("<f4", copy=False).tofile(file)
            program = [FLINK_WRITER, f"grpc://127.0.0.1:{node.flight}", file, self.rows.shape[1]]
            flink = processes.Client(
                os.environ["BENCH_JAVA"],
                [f"-Djava.io.tmpdir={folder}", *program],
                kernels.WORK / "ingest-flink.log",
            )
            with contextlib.closing(flink):
                warm_up = Collection(node, "flink", self.rows, self.settings.batch)
                flink.run(warm_up.name, self.settings.warm_up)
                warm_up.drop()
                yield lambda count: flink.run(collection.name, count)

    def _sustained(self, node: processes.Node) -> Figures:
        collection = Collection(node, "sustained", self.rows, self.settings.batch)
        with self._writer(collection) as write:
            began, cpu_before = time.monotonic(), processes.cpu_seconds(node.process)
            write(self.settings.rows)
        await_graph(node)
        return {
            "sustained": self.settings.rows / (time.monotonic() - began),
            "cpu": 1e6 * (processes.cpu_seconds(node.process) - cpu_before) / self.settings.rows,
        }


def measure(trial: Trial, builds: dict[str, pathlib.Path], count: int) -> list[dict[str, Figures]]:
    rounds = []
    for number in range(count):
        found = {}
        for name in list(builds)[:: -1 if number % 2 else 1]:
            say(f"round {number + 1}, {builds[name]}")
            found[name] = trial.run(builds[name])
        rounds.append(found)
    return rounds


def ratios(rounds: list[dict[str, Figures]]) -> dict[str, Spread]:
    """Of the runs of the same round, which the machine has treated most alike."""
    if OTHER not in rounds[0]:
        return {}
    return {
        figure: Spread.of([each[THIS][figure] / each[OTHER][figure] for each in rounds])
        for figure in COMPARED
    }


def lines(rounds: list[dict[str, Figures]]) -> list[str]:
    builds = [name for name in (THIS, OTHER) if name in rounds[0]]
    compared = ratios(rounds)
    rows = []
    for figure, (title, form) in FIGURES.items():
        medians = [statistics.median(each[name][figure] for each in rounds) for name in builds]
        ratio = [tables.spread(compared.get(figure))] if compared else []
        rows.append([title, *(format(value, form) for value in medians), *ratio])
    heads = ["", f"{THIS} build", f"{OTHER} build", "ratio"] if compared else ["", "median"]
    return list(tables.table(heads, rows))


def main() -> None:
    settings = parse(sys.argv[1:])
    environment.enter("ingest")
    environment.install("pyarrow")
    if settings.flink:
        kernels.classpath()  # May build jars, which must not happen under a running node.
    # Builds the server where there is none, and refuses one that is older than its sources.
    engines.Vicinal().prepare()
    os.environ["VICINAL__SEARCH__CACHE"] = "none"
    # Both builds go without the node's own warm-up, whose searches would count as their work.
    os.environ["VICINAL__SEARCH__WARM_UP"] = "0s"
    own = os.environ.get("VICINAL_JAVA_OPTS", "")
    os.environ["VICINAL_JAVA_OPTS"] = f"-Xmx{settings.heap}m {own}"
    rows, queries = data(settings)
    builds = {THIS: kernels.ROOT} | ({OTHER: settings.against} if settings.against else {})
    rounds = measure(Trial(settings, rows, queries), builds, settings.rounds)
    words = (
        f"A burst of {settings.burst:,} and a stream of {settings.rows:,} vectors of "
        f"{rows.shape[1]} components, {tables.rounds(settings.rounds)}."
    )
    places = (*options.PLACES, "against", "vectors")
    command = commandline.command(parser(), settings, places)
    facts = [("Vectors", settings.vectors.name if settings.vectors else "Gaussian clusters")]
    page.write(settings.out, "ingest", words, lines(rounds), command, facts)
    medians = {figure: spread.median for figure, spread in ratios(rounds).items()}
    print(json.dumps({"ratios": medians, "rounds": rounds}))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
