"""The command bin/bench sync: a sync after 1 % of the rows changed, beside the first load."""

import os
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

import join_data
import kernels
import spark_releases
import spark_session
from ann import commandline, environment, machine, options, page, tables
from ann.commandline import names, positive, say
from ann.errors import Refused

from cluster import processes

PROG = "bin/bench sync"
# The newest Spark for which Iceberg has a runtime.
PYSPARK = "4.1.4"
DELTA_PARTS = ("spark_4.1_2.13", "storage", "kernel-api", "kernel-defaults")
LIBRARIES = [
    "org.apache.iceberg:iceberg-spark-runtime-4.1_2.13:1.12.0",
    *(f"io.delta:delta-{part}:4.4.1" for part in DELTA_PARTS),
]
# What follows USING.
SOURCES = {
    "iceberg-merge-on-read": "iceberg TBLPROPERTIES ('write.update.mode' = 'merge-on-read')",
    "delta-deletion-vectors": "delta TBLPROPERTIES ('delta.enableChangeDataFeed' = 'true',"
    " 'delta.enableDeletionVectors' = 'true')",
    "iceberg-copy-on-write": "iceberg",
}
DIMENSION = 128
WARM_UP_ROWS = 25_000


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG, "Syncs collections from real Iceberg and Delta tables. Linux only.", "Writes sync.md."
    )
    add = made.add_argument
    add("--data", default="latent", help="latent (default), uniform or a file of vectors")
    add("--rows", type=positive, default=250_000, metavar="N", help="at most; default 250000")
    add("--rounds", type=positive, default=3, metavar="N", help="default 3")
    add("--sources", type=names, default=list(SOURCES), help=f"default {','.join(SOURCES)}")
    options.add_out(add, "sync.md goes")
    return made


def library(artifact: str) -> str:
    _, name, version = artifact.split(":")
    jar = Path(kernels.ROOT, "target", "lakes", f"{name}-{version}.jar")
    copy = ["dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={jar.parent}"]
    if not jar.exists() and subprocess.call(["./mvnw", "-q", "-N", *copy], cwd=kernels.ROOT):
        raise Refused(f"{artifact} is needed, and Maven cannot fetch it")
    return str(jar)


def spark_settings(node: processes.Node, folder: Path) -> dict[str, str]:
    return {
        # A compiler thread that ended would take its counter with it.
        "spark.driver.extraJavaOptions": "-XX:-UseDynamicNumberOfCompilerThreads -XX:+UseSerialGC",
        "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
        "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
        "spark.sql.catalog.ice": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.ice.type": "hadoop",
        "spark.sql.catalog.ice.warehouse": str(folder / "iceberg"),
        "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
        "spark.sql.catalog.vec.uri": f"grpc://127.0.0.1:{node.flight}",
        "spark.sql.shuffle.partitions": str(machine.processors()),
        "spark.databricks.delta.snapshotPartitions": "1",
    }


class Cost(NamedTuple):
    """Seconds of processor time."""

    without_jit: float
    total: float

    @staticmethod
    def so_far(*jvms: Any) -> Cost:
        total = sum(map(processes.cpu_seconds, jvms))
        return Cost(total - sum(map(processes.compiler_seconds, jvms)), total)


@dataclass(frozen=True)
class Trial:
    spark: Any
    node: processes.Node

    def measure(self, source: str, rows: int, rounds: int) -> list[str]:
        """A row of the table. Each round changes one vector in a hundred, in all files."""
        table = "ice.db.t" if source.startswith("iceberg") else "t"
        self.spark.sql(f"CREATE TABLE {table} (id BIGINT, v ARRAY<FLOAT>) USING {SOURCES[source]}")
        self.spark.sql(f"INSERT INTO {table} SELECT * FROM vectors WHERE id < {rows}")
        load = self.sync(table, "load", rows)
        updates = []
        for number in range(rounds):
            self.spark.sql(f"UPDATE {table} SET v = reverse(v) WHERE id % 100 = {number % 100}")
            updates.append(self.sync(table, "update", len(range(number % 100, rows, 100))))
        self.spark.sql(f"DROP TABLE {table}")
        self.spark.sql("DROP TABLE vec.c")
        update = Cost(*map(statistics.median, zip(*updates, strict=True)))
        shares = [f"{100 * part / whole:.1f} %" for part, whole in zip(update, load, strict=True)]
        return [source, f"{load.without_jit:.1f}", f"{update.without_jit:.2f}", *shares]

    def sync(self, table: str, action: str, upserted: int) -> Cost:
        """What a sync costs Spark and the node, until the node has indexed its rows."""
        jvms = (self.node.process, spark_session.process(self.spark))
        before = Cost.so_far(*jvms)
        call = f"CALL vec.system.sync('{table}', 'c', map('vector.v.metric', 'l2'))"
        outcome = self.spark.sql(call).first()
        if (outcome.action, outcome.upserted) != (action, upserted):
            raise Refused(f"the sync returned {outcome}; expected the {action} of {upserted} rows")
        processes.wait_until_idle(self.node)
        after = Cost.so_far(*jvms)
        cost = Cost(after.without_jit - before.without_jit, after.total - before.total)
        say(f"{action} of {upserted:,} rows: {cost.without_jit:.2f} s")
        return cost


def main() -> None:
    settings = parser().parse_args()
    if unknown := set(settings.sources) - SOURCES.keys():
        raise Refused(f"--sources has '{min(unknown)}'; expected {', '.join(SOURCES)}", 2)
    environment.enter("sync")
    environment.install("pyarrow")
    vectors = join_data.vectors(settings.data, settings.rows, DIMENSION)
    pyspark = spark_releases.install_pyspark(PYSPARK)
    sys.path.insert(0, str(pyspark))
    os.environ["SPARK_HOME"] = str(pyspark / "pyspark")
    jars = ",".join([spark_session.jar(), *map(library, LIBRARIES)])
    folder, tasks = kernels.WORK / "sync", machine.processors()
    rows = []
    with (
        processes.cluster(1, folder, options=["--set=search.warm-up=0s"]) as (node,),
        spark_session.session(jars, tasks, folder, spark_settings(node, folder)) as spark,
    ):
        spark_session.write_vectors(folder / "vectors.parquet", vectors)
        spark.read.parquet(str(folder / "vectors.parquet")).createTempView("vectors")
        trial = Trial(spark, node)
        for source in settings.sources:
            say(source)
            trial.measure(source, min(WARM_UP_ROWS, len(vectors)), 1)
            rows.append(trial.measure(source, len(vectors), settings.rounds))
    heads = ["source", "first load, CPU s", "sync of 1 %, CPU s", "share", "share with JIT"]
    table = tables.table(heads, rows)
    words = f"{len(vectors):,} rows, {vectors.shape[1]} dimensions, Spark {PYSPARK}."
    settings.data = Path(settings.data).name
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "sync", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
