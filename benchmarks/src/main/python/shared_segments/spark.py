"""The node's CPU time for Spark's scan and join, through the node and from the store."""

import pathlib
import statistics
import time
from typing import Any

import spark_session
import sync
from ann import machine, tables
from ann.commandline import say
from scale import data, engines, store

from cluster import processes
from shared_segments import collection

NAME = "blends"
ROUNDS = 3
QUERY_BATCHES = 2
# For the Hadoop in the pinned PySpark.
S3A = (
    "org.apache.hadoop:hadoop-aws:3.5.0",
    "software.amazon.awssdk:bundle:2.35.4",
    "software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1",
)
# The name of each way's catalog, and the hint of its join.
WAYS = {"node": "KNN_PROBE", "store": "KNN_SEGMENTS"}
SCAN = "SELECT count(*), bit_xor(xxhash64(id, v)) FROM {table}"
JOIN = (
    "SELECT /*+ {hint}(t) */ q.id, t.id FROM queries q JOIN {table} t"
    f" APPROX NEAREST {data.K} BY SIMILARITY vector_cosine_similarity(q.v, t.v)"
)


def session(node: processes.Node, s3: store.Store, folder: pathlib.Path) -> Any:
    """A context with a Spark session, which has one catalog for each of the ways."""
    settings = {f"spark.hadoop.{key}": value for key, value in s3.hadoop_options().items()}
    settings["spark.sql.extensions"] = "io.vicinal.spark.VicinalSparkExtensions"
    for way in WAYS:
        settings[f"spark.sql.catalog.{way}"] = "io.vicinal.spark.VicinalCatalog"
        settings[f"spark.sql.catalog.{way}.uri"] = f"grpc://127.0.0.1:{node.flight}"
    settings["spark.sql.catalog.store.shared-location"] = f"s3a://{store.BUCKET}/shared"
    settings["spark.sql.catalog.store.shared-uploads"] = "true"
    jars = ",".join([spark_session.jar(), *map(sync.library, S3A)])
    return spark_session.session(jars, machine.processors(), folder, settings, "4g")


def _run(spark: Any, node: processes.Node, query: str) -> tuple[float, float, set[Any]]:
    """The node's CPU seconds, the seconds on the clock, and the rows."""
    engines.await_idle([node])
    before, began = processes.cpu_seconds(node.process), time.perf_counter()
    rows = set(spark.sql(query).collect())
    return processes.cpu_seconds(node.process) - before, time.perf_counter() - began, rows


def _line(what: str, template: str, spark: Any, node: processes.Node) -> list[str]:
    runs: dict[str, list[tuple[float, float, set[Any]]]] = {way: [] for way in WAYS}
    for number in range(ROUNDS):
        for way, hint in WAYS.items():
            say(f"{what} from the {way}")
            # A fresh batch, so that no query finds its version published.
            collection.upsert(node, NAME, number)
            runs[way].append(_run(spark, node, template.format(table=f"{way}.{NAME}", hint=hint)))
    cpu = [statistics.median(run[0] for run in runs[way]) for way in WAYS]
    seconds = [statistics.median(run[1] for run in runs[way]) for way in WAYS]
    through, direct = (runs[way][-1][2] for way in WAYS)
    figures = [f"{cpu[0]:.2f}", f"{cpu[1]:.2f}", f"{cpu[1] / cpu[0]:.2f}"]
    figures += [f"{each:.1f}" for each in seconds]
    return [what, *figures, f"{len(through & direct) / len(through):.3f}"]


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    with processes.cluster(1, folder, options=s3.sharing_options()) as (node,):
        collection.create([node], NAME, is_shared=True)
        collection.load([node], NAME, -(-rows // data.BATCH))
        numbers = range(collection.QUERY_BATCH, collection.QUERY_BATCH + QUERY_BATCHES)
        queries = folder / "queries.parquet"
        batches = (data.blend(collection.films(), number) for number in numbers)
        spark_session.write_batches(queries, batches, data.DIMENSION)
        with session(node, s3, folder) as spark:
            spark.read.parquet(str(queries)).createOrReplaceTempView("queries")
            join = f"join of {QUERY_BATCHES * data.BATCH:,} queries"
            lines = [_line("scan", SCAN, spark, node), _line(join, JOIN, spark, node)]
    heads = ["", "node's CPU, s", "with the store, s", "ratio"]
    heads += ["time, s", "with the store, s", "share of equal rows"]
    return list(tables.table(heads, lines))
