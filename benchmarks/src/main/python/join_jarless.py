"""The command bin/bench jarless: the join of vicinal.spark.search, beside the jar's KNN_PROBE.

Both joins run in one session against one node, and their order alternates. The statistic is the
median, over the pairs after the warm-up, of the ratio of their wall times.
"""

import os
import statistics
import sys
import time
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

PROG = "bin/bench jarless"
DIMENSION = 128
K = 10
# The default effort follows the observed recall, so two joins could find different rows.
EF = 48
WARM_UP_PAIRS = 2
CLIENT = str(kernels.ROOT / "python" / "src")
PROBE = f"""
    SELECT /*+ KNN_PROBE */ q.id, n.id AS t_id, n._distance
    FROM queries q, LATERAL vector_search('vec.c', q.v, {K}, ef => {EF}) n"""


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG, "Joins queries with a collection, with and without the jar.", "Writes jarless.md."
    )
    add = made.add_argument
    add("--queries", type=positive, default=100_000, metavar="N", help="default 100000")
    add("--rows", type=positive, default=100_000, metavar="N", help="default 100000")
    add("--pairs", type=positive, default=5, metavar="N", help="default 5")
    options.add_out(add, "jarless.md goes")
    return made


@dataclass(frozen=True)
class Trial:
    spark: Any
    node: processes.Node
    uri: str

    def load(self, folder: Path, queries: int, rows: int) -> None:
        """Creates the collection, and the view `queries` with a partition for each processor."""
        vectors = join_data.vectors("rectified", queries + rows, DIMENSION)
        for name, part in (("queries", vectors[:queries]), ("targets", vectors[queries:])):
            spark_session.write_vectors(folder / f"{name}.parquet", part)
        read = self.spark.read.parquet
        spread = read(str(folder / "queries.parquet")).repartition(machine.processors())
        spread.write.parquet(str(folder / "spread"), mode="overwrite")
        read(str(folder / "spread")).createTempView("queries")
        targets = read(str(folder / "targets.parquet"))
        targets.writeTo("vec.c").tableProperty("vector.v.metric", "euclidean").create()
        self.spark.sql("CALL vec.system.flush('c')")
        processes.wait_until_idle(self.node)

    def with_jar(self) -> Any:
        return self.spark.sql(PROBE)

    def without_jar(self) -> Any:
        from vicinal.spark import search

        return search(self.spark.table("queries"), "c", "v", uri=self.uri, k=K, ef=EF, prefix="t_")

    def require_same_rows(self, expected: int) -> None:
        order = [("id", "ascending"), ("t_id", "ascending")]
        joins = (self.with_jar(), self.without_jar())
        theirs, ours = (join.toArrow().sort_by(order) for join in joins)
        if len(theirs) != expected or theirs.columns != ours.columns:
            raise Refused(
                f"the joins differ: {len(theirs)} rows with the jar and {len(ours)} without it;"
                f" expected the same {expected} rows and distances"
            )

    def seconds(self, join: Callable[[], Any]) -> float:
        """Includes the planning."""
        start = time.perf_counter()
        join().write.format("noop").mode("append").save()
        return time.perf_counter() - start

    def pair(self, number: int) -> tuple[float, float, float]:
        """Returns the time with the jar, the time without it, and their ratio."""
        if number % 2:
            ours, theirs = self.seconds(self.without_jar), self.seconds(self.with_jar)
        else:
            theirs, ours = self.seconds(self.with_jar), self.seconds(self.without_jar)
        say(f"KNN_PROBE {theirs:.2f} s, without the jar {ours:.2f} s")
        return theirs, ours, ours / theirs


def main() -> None:
    settings = parser().parse_args()
    environment.enter("join_jarless")
    for package in ("pyarrow", "pandas", "pyspark"):
        environment.install(package)
    sys.path.append(CLIENT)
    os.environ["PYTHONPATH"] += os.pathsep + CLIENT  # For Spark's workers.
    jar, folder = spark_session.jar(), kernels.WORK / "jarless"
    uncached = ["--set=search.warm-up=0s", "--set=search.cache=none"]
    with processes.cluster(1, folder, options=uncached) as (node,):
        uri = f"grpc://127.0.0.1:{node.flight}"
        catalog = {
            "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
            "spark.sql.catalog.vec.uri": uri,
        }
        with spark_session.session(jar, machine.processors(), folder, catalog) as spark:
            trial = Trial(spark, node, uri)
            trial.load(folder, settings.queries, settings.rows)
            pairs = [trial.pair(number) for number in range(WARM_UP_PAIRS + settings.pairs)]
            trial.require_same_rows(settings.queries * min(K, settings.rows))
    medians = map(statistics.median, zip(*pairs[WARM_UP_PAIRS:], strict=True))
    rows = [
        ["the first", *(f"{figure:.2f}" for figure in pairs[0])],
        [f"median of {settings.pairs} after warm-up", *(f"{figure:.2f}" for figure in medians)],
    ]
    table = tables.table(["pair", "`KNN_PROBE`, s", "without the jar, s", "ratio"], rows)
    words = (
        f"{settings.queries:,} queries, {settings.rows:,} records, {DIMENSION} dimensions,"
        f" k = {K}, `ef` = {EF}. Both joins return the same rows and distances."
    )
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "jarless", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
