"""The command bin/bench verify: verifying an equal collection, beside a scan of its source."""

import statistics
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import join_data
import kernels
import spark_session
from ann import commandline, environment, machine, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused

from cluster import processes

PROG = "bin/bench verify"
DIMENSION = 128
WARM_UP_PAIRS = 2
# A verification reads no index, so the smallest graph only shortens the load.
PROPERTIES = "'shards' = '2', 'vector.v.hnsw.m' = '2', 'vector.v.hnsw.ef-construction' = '2'"


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG, "Verifies a collection against a Parquet table. Linux only.", "Writes verify.md."
    )
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--pairs", type=positive, default=7, metavar="N", help="default 7")
    options.add_out(add, "verify.md goes")
    return made


@dataclass(frozen=True)
class Trial:
    spark: Any
    node: processes.Node
    rows: int

    def load(self, folder: Path) -> None:
        """Creates the view `source` of a Parquet table, and a collection with the same rows."""
        vectors, table = folder / "vectors.parquet", str(folder / "source")
        spark_session.write_vectors(vectors, join_data.vectors("latent", self.rows, DIMENSION))
        columns = ["id", "md5(string(id)) AS title", "int(id % 100) AS n", "v"]
        self.spark.read.parquet(str(vectors)).selectExpr(*columns).write.parquet(table)
        self.spark.read.parquet(table).createTempView("source")
        self.spark.sql(f"CREATE TABLE vec.c TBLPROPERTIES ({PROPERTIES}) AS SELECT * FROM source")
        processes.wait_until_idle(self.node)

    def scan(self) -> None:
        self.spark.table("source").write.format("noop").mode("append").save()

    def verify(self) -> None:
        result = self.spark.sql("CALL vec.system.verify('source', 'c')").first()
        if result[:2] != (self.rows, self.rows) or any(result[2:]):
            raise Refused(f"the verification returned {result}; expected {self.rows} equal rows")

    def cpu_seconds(self, action: Callable[[], None]) -> float:
        """Returns what an action costs Spark and the node together, including their compilers."""
        jvms = (self.node.process, spark_session.process(self.spark))
        before = sum(map(processes.cpu_seconds, jvms))
        action()
        return float(sum(map(processes.cpu_seconds, jvms)) - before)

    def pair(self) -> tuple[float, float, float]:
        """Returns the cost of a scan, the cost of a verification, and their ratio."""
        scan, verify = self.cpu_seconds(self.scan), self.cpu_seconds(self.verify)
        say(f"scan {scan:.2f} s, verification {verify:.2f} s")
        return scan, verify, verify / scan


def main() -> None:
    settings = parser().parse_args()
    environment.enter("verify")
    environment.install("pyarrow")
    environment.install("pyspark")
    jar, folder = spark_session.jar(), kernels.WORK / "verify"
    with processes.cluster(1, folder, options=["--set=search.warm-up=0s"]) as (node,):
        catalog = {
            "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
            "spark.sql.catalog.vec.uri": f"grpc://127.0.0.1:{node.flight}",
        }
        with spark_session.session(jar, machine.processors(), folder, catalog) as spark:
            trial = Trial(spark, node, settings.rows)
            trial.load(folder)
            pairs = [trial.pair() for _ in range(WARM_UP_PAIRS + settings.pairs)]
    medians = map(statistics.median, zip(*pairs[WARM_UP_PAIRS:], strict=True))
    rows = [
        ["the first", *(f"{figure:.2f}" for figure in pairs[0])],
        [f"median of {settings.pairs} after warm-up", *(f"{figure:.2f}" for figure in medians)],
    ]
    table = tables.table(["pair", "scan, CPU s", "verification, CPU s", "ratio"], rows)
    words = f"{settings.rows:,} rows, {DIMENSION} dimensions."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "verify", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
