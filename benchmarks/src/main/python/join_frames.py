"""bin/bench join --data: APPROX against EXACT on two Parquet files, with nothing prepared."""

import argparse
import json
import os
import re
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import Any

import join_duplicates
import join_peers
import kernels
import spark_session
from ann import commandline, machine, page, tables
from ann.errors import Refused
from join_data import CHECKED, Blends, K, Sides

from cluster import processes

RANKINGS = {
    "euclidean": "DISTANCE vector_l2_distance",
    "cosine": "SIMILARITY vector_cosine_similarity",
}
# Beyond so many pairs EXACT gets a part of the queries.
EXACT_PAIRS = 15 * 10**9
WARM_UP_ROWS = 20_000


def add_options(add: Callable[..., object]) -> None:
    add(
        "--data",
        type=commandline.names,
        metavar="SET,…",
        help="instead of the ways: APPROX against EXACT on plain Parquet files.\n"
        "A set is rectified, latent, uniform, wordnet, or a .fvecs, .bvecs or .parquet file\n"
        "(column embedding); one with fewer than twice --rows is joined with itself",
    )
    add(
        "--recall-targets",
        type=lambda text: [float(each) for each in text.split(",")],
        metavar="R,…",
        help="with --data: 1 is EXACT; default 1,0.95",
    )
    add("--rounds", type=commandline.positive, metavar="N", help="with --data; default 1")
    add(
        "--against",
        type=Path,
        metavar="PATH",
        help="with --data: in turns with the connector of another checkout, which is built;\n"
        "by default 3 rounds at recall target 0.95",
    )
    add(
        "--peers",
        type=commandline.names,
        nargs="?",
        const=list(join_peers.PEERS),
        metavar="NAME,…",
        help=f"with --data: in turns with some of {', '.join(join_peers.PEERS)}; default all",
    )
    add(
        "--duplicates",
        type=float,
        metavar="DISTANCE",
        help="with --data: also near_duplicates of the targets, within this cosine distance",
    )
    add(
        "--kill",
        action="store_true",
        help="with --data: two executors of 1 GiB and shards of 128 MiB; one executor is killed\n"
        "in each join, so CPU time is not measured",
    )


@dataclass
class Result:
    data: str
    rows: int
    way: str
    seconds: float
    cpu_seconds: float | None
    recall: float
    note: str


class Joins:
    """The joins of one pair of sides."""

    def __init__(self, spark: Any, sides: Sides | Blends, folder: Path) -> None:
        self.spark, self.sides = spark, sides
        self.jvm = spark_session.process(spark).pid
        for name, file in zip(("queries", "targets"), sides.write(folder), strict=True):
            spark.read.parquet(str(file)).createOrReplaceTempView(name)

    def warm_up(self) -> None:
        for mode in ("EXACT", "APPROX") * 2:
            self._query(mode, WARM_UP_ROWS, WARM_UP_ROWS, "/*+ KNN_IVF */").collect()

    def run(self, target: float, *, kill: bool) -> Result:
        rows = queries = self.sides.rows
        if target == 1:
            queries = min(rows, max(CHECKED, EXACT_PAIRS // rows))
        self.spark.conf.set("spark.vicinal.nearestBy.recallTarget", str(target))
        meters = processes.Meters([self.jvm], with_children=[])

        def timed(count: int) -> tuple[float, float, float, str]:
            begun, used = time.monotonic(), meters.cpu_seconds()
            query = self._query("EXACT" if target == 1 else "APPROX", count, rows)
            ((total, _, pairs),) = self._collect_killing(query) if kill else query.collect()
            spent = time.monotonic() - begun, meters.cpu_seconds() - used
            if total != count * K:
                raise Refused(f"the join has {total} rows; expected {count * K}")
            plan = query._jdf.queryExecution().executedPlan().toString()
            said = re.search("at run time: (.*)", plan)
            return *spent, self.sides.recall(pairs), said[1] if said else "exact scan"

        seconds, cpu_seconds, recall, note = timed(queries)
        if queries < rows:
            # Reading the targets costs the same for any number of queries, and is not scaled.
            few = queries // 10
            few_seconds, few_cpu_seconds, _, _ = timed(few)
            scale = (rows - queries) / (queries - few)
            seconds += scale * (seconds - few_seconds)
            cpu_seconds += scale * (cpu_seconds - few_cpu_seconds)
            note = f"extrapolated from {few:,} and {queries:,} queries"
        way = "EXACT" if target == 1 else f"APPROX {target}"
        cpu = None if kill else cpu_seconds
        return Result(self.sides.name, rows, way, seconds, cpu, recall, note)

    def near_duplicates(self, targets: Any, within: float) -> Result:
        self.spark.conf.unset("spark.vicinal.nearestBy.recallTarget")
        meters = processes.Meters([self.jvm], with_children=[])
        begun, used = time.monotonic(), meters.cpu_seconds()
        clusters = join_duplicates.clusters(self.spark, "targets", within)
        spent = time.monotonic() - begun, meters.cpu_seconds() - used
        recall, note = join_duplicates.recall(targets, within, clusters)
        return Result(self.sides.name, len(targets), "near_duplicates", *spent, recall, note)

    def _query(self, mode: str, queries: int, targets: int, hint: str = "") -> Any:
        return self.spark.sql(f"""
            SELECT {hint} count(*), sum(t.id),
              collect_list(if(q.id < {CHECKED}, array(q.id, t.id), NULL))
            FROM (FROM queries SELECT * WHERE id < {queries}) q
            JOIN (FROM targets SELECT * WHERE id < {targets}) t
              {mode} NEAREST {K} BY {RANKINGS[self.sides.metric]}(q.v, t.v)""")

    def _collect_killing(self, query: Any) -> Any:
        """Kills an executor once a task has compared vectors and others are at it."""
        tracker = self.spark.sparkContext.statusTracker()

        def is_comparing() -> bool:
            stages = filter(None, map(tracker.getStageInfo, tracker.getActiveStageIds()))
            return any(s.name.startswith("map at IvfJoin") and s.numCompletedTasks for s in stages)

        with ThreadPoolExecutor(1) as pool:
            # PySpark's own collect would give all stages its name.
            rows = pool.submit(query._jdf.collectAsList)
            while not is_comparing():
                if rows.done():
                    rows.result()
                    raise Refused("no executor was killed; expected an IVF join of several shards")
                time.sleep(0.3)
            os.kill(next(self._executors()), signal.SIGKILL)
            rows.result()
        return query.collect()  # Runs only the last aggregation again.

    def _executors(self) -> Iterator[int]:
        for pid in processes._descendants(self.jvm):
            if b"ExecutorBackend" in Path(f"/proc/{pid}/cmdline").read_bytes():
                yield pid


def measure(joins: Joins, sides: Sides, settings: argparse.Namespace) -> list[Result]:
    """For each way the round with the median CPU time; the ways take turns."""

    def peer(name: str, tuned: join_peers.Tuned) -> Result:
        return Result(sides.name, sides.rows, name, *tuned.run(sides))

    ways = [
        partial(joins.run, target, kill=settings.kill and target < 1)
        for target in settings.recall_targets or [1, 0.95]
    ]
    for name in settings.peers or []:
        if tuned := join_peers.PEERS[name](sides):
            ways.append(partial(peer, name, tuned))
        else:
            commandline.say(f"{name} is left out: it cannot run this join here at recall 0.95")
    rounds: dict[str, list[Result]] = {}
    for way in ways * (settings.rounds or 1):
        result = way()
        rounds.setdefault(result.way, []).append(result)
        commandline.say(str(result))
    found = [median(some) for some in rounds.values()]
    if settings.duplicates is not None:
        found.append(joins.near_duplicates(sides.targets, settings.duplicates))
    return found


def median(rounds: list[Result]) -> Result:
    return sorted(rounds, key=lambda one: one.cpu_seconds or 0)[len(rounds) // 2]


def _spark_home(folder: Path) -> Path:
    """Executors leave their folders below Spark's home, so that is not PySpark's own."""
    import pyspark

    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    for part in ("bin", "jars", "python"):
        (folder / part).symlink_to(Path(pyspark.__file__).parent / part)
    return folder


def main(settings: argparse.Namespace, connector: str, command: str) -> None:
    folder = kernels.WORK / "join"
    folder.mkdir(parents=True, exist_ok=True)
    conf = {"spark.sql.shuffle.partitions": str(2 * machine.processors())}
    if settings.kill:
        os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
        os.environ["SPARK_HOME"] = str(_spark_home(folder / "home"))
        conf["spark.master"] = "local-cluster[2,1,1024]"
        conf["spark.vicinal.nearestBy.broadcastMegabytes"] = "128"
    found: list[Result] = []
    with spark_session.session(connector, machine.processors(), folder, conf) as spark:
        for name in settings.data:
            for rows in settings.rows:
                sides = Sides(name, rows, settings.dimension)
                joins = Joins(spark, sides, folder)
                if not found and not settings.kill:
                    joins.warm_up()
                found += measure(joins, sides, settings)
    cells = [
        [
            one.data,
            f"{one.rows:,}",
            one.way,
            *(tables.number(spent, ",.1f") for spent in (one.seconds, one.cpu_seconds)),
            f"{one.recall:.3f}",
            one.note,
        ]
        for one in found
    ]
    heads = ["data", "rows", "way", "seconds", "CPU, s", "recall", "plan"]
    words = f"k = {K}, {tables.rounds(settings.rounds or 1)}."
    page.write(settings.out, "join-files", words, tables.table(heads, cells), command)
    if settings.json:
        print(json.dumps([asdict(one) for one in found]))
