"""The command bin/bench releases: the same k-NN joins on the oldest Spark and the newest."""

import contextlib
import multiprocessing
import os
import statistics
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import kernels
import spark_session
from ann import clusters, commandline, environment, machine, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread

from cluster import processes

PROG = "bin/bench releases"
SEED = 1
K = 10
DIMENSION = 128
WARM_UP_ROUNDS = 4
# What each strategy searches.
TARGETS = {"scan": "targets", "probe": "vec.targets"}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Runs LATERAL vector_search by turns on the oldest Spark and the newest. Linux only.",
        "Writes spark-releases.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=20_000, metavar="N", help="of each side; default 20000")
    add("--rounds", type=positive, default=9, metavar="N", help="default 9")
    options.add_out(add, "spark-releases.md goes")
    return made


def install_oldest() -> Path:
    """The folder of the PySpark that the oldest jar is compiled for."""
    version = ElementTree.parse(kernels.ROOT / "pom.xml").findtext(".//{*}spark35.version")
    return install_pyspark(str(version))


def install_pyspark(version: str) -> Path:
    """The folder of a PySpark beside that of the virtual environment."""
    folder = Path(kernels.ROOT, "target", f"bench-pyspark-{version}")
    if not folder.exists():
        say(f"installing pyspark {version}")
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-compile"]
        if subprocess.call([*pip, "--target", folder, f"pyspark=={version}"]):
            raise Refused(f"pyspark {version} is needed, and pip cannot install it")
    return folder


def serve(pipe: Connection, jar: str, pyspark: Path | None, uri: str, folder: Path) -> None:
    """Answers statements in a process of its own: a Python can import only one PySpark."""
    os.environ.pop("SPARK_HOME", None)
    if pyspark:
        sys.path.insert(0, str(pyspark))
        os.environ["SPARK_HOME"] = str(pyspark / "pyspark")
    settings = {
        "spark.driver.extraJavaOptions": "--add-modules=jdk.incubator.vector",
        "spark.sql.extensions": "io.vicinal.spark.VicinalSparkExtensions",
        "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
        "spark.sql.catalog.vec.uri": uri,
        "spark.sql.shuffle.partitions": str(2 * machine.processors()),
    }
    with spark_session.session(jar, machine.processors(), folder, settings) as spark:
        for name in ("queries", "targets"):
            spark.read.parquet(str(folder / f"{name}.parquet")).createOrReplaceTempView(name)
        pipe.send((spark.version, spark_session.process(spark).pid))
        with contextlib.suppress(EOFError):  # The measurement has ended.
            while True:
                pipe.send([tuple(row) for row in spark.sql(pipe.recv()).collect()])


@dataclass(frozen=True)
class Session:
    version: str
    pipe: Connection
    meters: processes.Meters

    def sql(self, statement: str) -> Any:
        self.pipe.send(statement)
        return self.pipe.recv()


@contextlib.contextmanager
def started(
    jar: str, pyspark: Path | None, node: processes.Node, folder: Path
) -> Iterator[Session]:
    assert node.process is not None
    ours, theirs = multiprocessing.Pipe()
    arguments = (theirs, jar, pyspark, f"grpc://127.0.0.1:{node.flight}", folder)
    worker = multiprocessing.get_context("spawn").Process(target=serve, args=arguments)
    worker.start()
    theirs.close()
    try:
        version, jvm = ours.recv()
        yield Session(version, ours, processes.Meters([jvm, node.process.pid], []))
    finally:
        ours.close()
        worker.join()


def measure(strategy: str, old: Session, new: Session, rounds: int) -> list[str]:
    """A row of the table. The sessions take turns to go first."""
    join = (
        f"SELECT /*+ KNN_{strategy} */ count(*), sum(t.id) FROM queries q,"
        f" LATERAL vector_search('{TARGETS[strategy]}', q.v, {K}, distance_type => 'l2') t"
    )
    seconds: dict[Session, list[float]] = {old: [], new: []}
    for session in seconds:
        [(plan,)] = session.sql(f"EXPLAIN {join}")
        if f"strategy: {strategy}" not in plan:
            raise Refused(f"Spark {session.version} plans {plan}; expected a {strategy}")
    for number in range(-WARM_UP_ROUNDS, rounds):
        answers = []
        for session in (old, new) if number % 2 else (new, old):
            before = session.meters.cpu_seconds()
            answers.append(session.sql(join))
            if number >= 0:
                seconds[session].append(session.meters.cpu_seconds() - before)
        if answers[0] != answers[1]:
            raise Refused(f"the {strategy} has the results {answers}; expected equal ones")
    ratios = [a / b for a, b in zip(seconds[old], seconds[new], strict=True)]
    medians = [f"{statistics.median(each):.2f}" for each in seconds.values()]
    return [strategy, *medians, tables.spread(Spread.of(ratios))]


def main() -> None:
    settings = parser().parse_args()
    environment.enter("spark_releases")
    for distribution in ("pyarrow", "pyspark"):
        environment.install(distribution)
    oldest, newest = spark_session.jar("spark-datasource/3.5"), spark_session.jar()
    folder = kernels.WORK / "spark-releases"
    with processes.cluster(1, folder, options=["--set=search.cache=none"]) as (node,):
        vectors, _ = clusters.vectors(2 * settings.rows, DIMENSION, SEED)
        spark_session.write_vectors(folder / "queries.parquet", vectors[: settings.rows])
        spark_session.write_vectors(folder / "targets.parquet", vectors[settings.rows :])
        with (
            started(oldest, install_oldest(), node, folder) as old,
            started(newest, None, node, folder) as new,
        ):
            metric = "TBLPROPERTIES ('vector.v.metric' = 'euclidean')"
            new.sql(f"CREATE TABLE vec.targets {metric} AS SELECT * FROM targets")
            new.sql("CALL vec.system.flush('targets')")
            rows = [measure(strategy, old, new, settings.rounds) for strategy in TARGETS]
    heads = ["strategy", *(f"Spark {each.version}, CPU s" for each in (old, new)), "ratio"]
    table = tables.table(heads, rows)
    words = f"{settings.rows:,} rows a side, {DIMENSION} dimensions, k = {K}."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "spark-releases", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
