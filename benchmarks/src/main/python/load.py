"""The command bin/bench load: what a node pays for row upserts and for a bulk load, and its searches with it."""

import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import statistics
import sys
import time

import kernels
import spark_session
from ann import clusters, commandline, engines, environment, machine, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread, percentile
from cluster import processes

PROG = "bin/bench load"
SEED = 1
SEARCHED = "searched"
# A job of up to 20,000 rows leaves them to the node, whatever it is told.
LEAST_ROWS = 25_000
WAYS = {"row upserts": {"write-mode": "direct"}, "bulk load": {"distribution-mode": "hash"}}
# Java compiles a method for good after 15,000 calls.
WARM_SEARCHES = 20_000
LOWEST_PRIORITY = 19
AT_REST_SECONDS = 0.05


def parser():
    made = commandline.Parser(
        PROG,
        "Writes the same rows from Spark to a node, as row upserts and as a bulk load, and measures the\n"
        "processor time of the node and the latencies of searches meanwhile. Linux only.",
        "Writes load.md, and ends with all figures as one line of JSON.")
    add = made.add_argument
    add("--rows", type=positive, default=200_000, metavar="N", help="default 200000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--shards", type=positive, default=1, metavar="N", help="default 1")
    add("--rate", type=positive, default=100, metavar="N", help="searches a second; default 100")
    add("--idle-seconds", type=positive, default=30, metavar="N", help="of searches without a load; default 30")
    add("--rounds", type=positive, default=3, metavar="N", help="default 3")
    add("--processors", choices=["apart", "shared"], default="apart",
        help="apart: half of them for the node and half for Spark, as if on two machines; the default")
    options.add_out(add, "load.md goes")
    return made


def parse(arguments):
    settings = parser().parse_args(arguments)
    if settings.rows < LEAST_ROWS:
        raise Refused(f"--rows {settings.rows}; expected {LEAST_ROWS} or more, of which Spark builds segments", 2)
    if sys.platform != "linux":
        raise Refused(f"this is {sys.platform}; expected Linux, whose counters of processor time are read")
    if settings.processors == "apart" and machine.processors() < 2:
        raise Refused("there is one processor; expected two or more, or --processors shared", 2)
    return settings


class Searches:
    """Searches of another collection than the one that is loaded, over REST and by one connection."""

    def __init__(self, node, queries, rate):
        self.port, self.rate = node.rest, rate
        self.bodies = [json.dumps({"vector": query.tolist(), "k": 10}).encode() for query in queries]

    def warm_up(self):
        with self._connection() as connection:
            for number in range(WARM_SEARCHES):
                self._search(connection, number)

    def during(self, work):
        """The latencies in milliseconds, each from when its search was due: a stall counts for all that it delays."""
        end = concurrent.futures.Future()
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            latencies = thread.submit(self._paced, end)
            try:
                work()
            finally:
                end.set_result(time.monotonic())
            return latencies.result()

    def _paced(self, end):
        start, latencies = time.monotonic(), []
        with self._connection() as connection:
            for number in itertools.count():
                due = start + number / self.rate
                time.sleep(max(0, due - time.monotonic()))
                if end.done() and due > end.result():
                    return latencies
                self._search(connection, number)
                latencies.append(1000 * (time.monotonic() - due))

    def _connection(self):
        return contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, processes.PATIENCE_SECONDS))

    def _search(self, connection, number):
        connection.request("POST", f"/v1/collections/{SEARCHED}/search", self.bodies[number % len(self.bodies)],
                           {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read().decode()
        if answer.status != 200:
            raise Refused(f"a search failed with status {answer.status}: {text}")


def percentiles(latencies):
    return {"searches": len(latencies), **{f"p{part}_ms": percentile(latencies, part) for part in (50, 99)}}


class Loads:
    """Writes of the rows of a Parquet file to new collections."""

    def __init__(self, spark, node, file, settings):
        self.spark, self.node, self.settings = spark, node, settings
        self.rows = spark.read.parquet(str(file))

    def write(self, name, way, rows):
        """Until the first so many rows are indexed and sealed."""
        self.spark.sql(
            f"CREATE TABLE vec.{name} (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES ('shards' = '{self.settings.shards}', "
            f"'vector.v.dimension' = '{self.settings.dimension}', 'vector.v.metric' = 'euclidean')")
        self.rows.where(f"id < {rows}").writeTo(f"vec.{name}").options(**WAYS[way]).append()
        self.spark.sql(f"CALL vec.system.flush('{name}')")

    def finish(self, name, rows):
        """Sees that all rows came, and drops them."""
        found = self.spark.table(f"vec.{name}").count()
        if found != rows:
            raise Refused(f"{found} records were written; expected {rows}")
        self.spark.sql(f"DROP TABLE vec.{name}")

    def cost(self, way):
        """Without searches, whose processor time could not be told from that of the load."""
        self.settle()
        before = self._meters()
        self.write("costed", way, self.settings.rows)
        spent = {key: value - before[key] for key, value in self._meters().items()}
        self.spark.sql("CALL vec.system.compact('costed')")
        merged = self._meters()["node_cpu_seconds"] - before["node_cpu_seconds"]
        self.finish("costed", self.settings.rows)
        return spent | {"node_cpu_seconds_with_merges": merged}

    def disturbance(self, way, searches):
        self.settle()
        latencies = searches.during(lambda: self.write("disturbing", way, self.settings.rows))
        self.finish("disturbing", self.settings.rows)
        return percentiles(latencies)

    def settle(self):
        """Until the node's compilers have done what came before, which is no cost of what comes next."""
        seen = []

        def is_at_rest():
            seen.append(processes.compiler_seconds(self.node.process))
            return len(seen) > 1 and seen[-1] - seen[-2] < AT_REST_SECONDS
        processes.wait("the node's compilers to rest", is_at_rest, pause=1)

    def _meters(self):
        return {"seconds": time.monotonic(), "node_cpu_seconds": processes.cpu_seconds(self.node.process),
                "node_compiler_seconds": processes.compiler_seconds(self.node.process),
                "spark_cpu_seconds": processes.cpu_seconds(spark_session.process(self.spark))}


def confine(pid, processors, priority=None):
    """All threads that a process has, and so those that it will have."""
    for thread in map(int, os.listdir(f"/proc/{pid}/task")):
        with contextlib.suppress(ProcessLookupError):  # Threads end meanwhile.
            os.sched_setaffinity(thread, processors)
            if priority is not None:
                os.setpriority(os.PRIO_PROCESS, thread, priority)


def measure(settings, connector, folder):
    processors = sorted(os.sched_getaffinity(0))
    half = len(processors) // 2
    of_node, of_spark = (processors[:half], processors[half:]) if settings.processors == "apart" else (processors,) * 2
    os.environ["VICINAL__SEARCH__CACHE"] = "none"
    # Threads of the collector that share a processor wait for each other within its pauses.
    os.environ["VICINAL_JAVA_OPTS"] = (f"{processes.JAVA_OPTIONS} -XX:ParallelGCThreads={len(of_node)} "
                                       + os.environ.get("VICINAL_JAVA_OPTS", ""))
    with processes.cluster(1, folder) as (node,), spark_session.session(connector, len(of_spark), folder, {
            "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
            "spark.sql.catalog.vec.uri": f"grpc://127.0.0.1:{node.flight}",
            "spark.sql.catalog.vec.request-timeout-seconds": "3600"}) as spark:
        if settings.processors == "apart":
            confine(node.process.pid, of_node)
            # The client runs beside Spark, and goes first: its own waiting would count as the node's.
            confine(spark_session.process(spark).pid, of_spark, LOWEST_PRIORITY)
            confine(os.getpid(), of_spark)
        rows, queries = clusters.vectors(settings.rows, settings.dimension, SEED)
        spark_session.write_vectors(folder / "rows.parquet", rows)
        searches = Searches(node, queries, settings.rate)
        return compare(Loads(spark, node, folder / "rows.parquet", settings), searches, settings)


def compare(loads, searches, settings):
    say("warming up")
    loads.write("warm", "row upserts", LEAST_ROWS)
    loads.finish("warm", LEAST_ROWS)
    loads.write(SEARCHED, "bulk load", LEAST_ROWS)
    searches.warm_up()
    return [one_round(loads, searches, settings.idle_seconds) for _ in range(settings.rounds)]


def one_round(loads, searches, idle_seconds):
    found = {}
    for way in WAYS:
        say(f"{way}, alone")
        found[way] = loads.cost(way)
    for way in WAYS:
        say(f"{way}, with searches")
        found[way] |= loads.disturbance(way, searches)
    say("searches, alone")
    loads.settle()
    found["idle"] = percentiles(searches.during(lambda: time.sleep(idle_seconds)))
    return found


def ratio(rounds, figure, one, other):
    """Of the runs of the same round, which the machine has treated most alike."""
    return Spread.of([each[one][figure] / each[other][figure] for each in rounds])


def ratios(rounds):
    return {"node_cpu_saving": ratio(rounds, "node_cpu_seconds", *WAYS),
            "node_cpu_saving_with_merges": ratio(rounds, "node_cpu_seconds_with_merges", *WAYS),
            "bulk_p99_over_idle": ratio(rounds, "p99_ms", "bulk load", "idle")}


def medians(rounds):
    return {name: {key: statistics.median(each[name][key] for each in rounds) for key in figures}
            for name, figures in rounds[0].items()}


def lines(rounds):
    found = medians(rounds)
    columns = {"seconds": "seconds", "node_cpu_seconds": "node CPU, s", "node_compiler_seconds": "its JIT, s",
               "node_cpu_seconds_with_merges": "with merges, s", "spark_cpu_seconds": "Spark CPU, s",
               "p50_ms": "p50, ms", "p99_ms": "p99, ms"}
    rows = [[name, *(tables.number(found[name].get(key), ",.1f") for key in columns),
             tables.spread(ratio(rounds, "p99_ms", name, "idle") if name in WAYS else None)]
            for name in ("idle", *WAYS)]
    saved = {name: tables.spread(spread) for name, spread in ratios(rounds).items()}
    return [*tables.table(["", *columns.values(), "p99 / idle"], rows), "",
            f"Row upserts take {saved['node_cpu_saving']} times the node's processor time of a bulk load, "
            f"{saved['node_cpu_saving_with_merges']} times with merges."]


def main():
    settings = parse(sys.argv[1:])
    environment.enter("load")
    for distribution in ("pyarrow", "pyspark"):
        environment.install(distribution)
    connector = spark_session.jar()
    # Builds the server where there is none, and says if it is older than its sources.
    engines.Vicinal().prepare()
    folder = kernels.WORK / "load"
    try:
        rounds = measure(settings, connector, folder)
    finally:
        (folder / "rows.parquet").unlink(missing_ok=True)
    words = (f"{settings.rows:,} vectors of {settings.dimension} float32 components, {settings.rate} searches a second, "
             f"{tables.rounds(settings.rounds)}.")
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "load", words, lines(rounds), command, [("Processors", settings.processors)])
    figures = {name: spread.median for name, spread in ratios(rounds).items()} | medians(rounds)
    print(json.dumps(figures | {"rounds": rounds}))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
