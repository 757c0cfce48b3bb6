"""Index directories that Spark builds and joins, with the connector's defaults."""

import contextlib
import itertools
import pathlib
import shutil
from collections.abc import Iterator
from typing import Any

import pyarrow
import spark_session
from ann import machine
from ann.commandline import say
from pyarrow import parquet

from cluster import processes
from scale.data import K

# So many batches make a Parquet file.
FILE_BATCHES = 50


@contextlib.contextmanager
def session(folder: pathlib.Path) -> Iterator[Any]:
    settings = {"spark.sql.extensions": "io.vicinal.spark.VicinalSparkExtensions"}
    connector = spark_session.jar()
    with spark_session.session(connector, machine.processors(), folder, settings) as spark:
        yield spark


def build(spark: Any, batches: Iterator[Any], directory: pathlib.Path) -> float:
    """Returns the CPU seconds of Spark, which reads the rows from Parquet."""
    source = directory.with_name("parquet")
    for folder in (source, directory):
        shutil.rmtree(folder, ignore_errors=True)
    source.mkdir(parents=True)
    for number in itertools.count():
        some = list(itertools.islice(batches, FILE_BATCHES))
        if not some:
            break
        table = pyarrow.Table.from_batches(some)
        file = source / f"{number}.parquet"
        parquet.write_table(table, file, compression="none", use_dictionary=False)
    say(f"Spark builds {directory.name}")
    before = processes.cpu_seconds(spark_session.process(spark))
    options = {"vector.v.dimension": table["v"].type.list_size, "vector.v.metric": "cosine"}
    spark.read.parquet(str(source)).write.format("vicinal").options(**options).save(str(directory))
    shutil.rmtree(source)
    return float(processes.cpu_seconds(spark_session.process(spark)) - before)


def size(directory: pathlib.Path) -> int:
    return sum(file.stat().st_size for file in directory.rglob("*") if file.is_file())


def join(spark: Any, directory: pathlib.Path, queries: Any, ef: int) -> tuple[list[list[int]], int]:
    """The neighbours of each query, and the bytes that Hadoop has read for them."""
    targets = spark.read.format("vicinal").option("ef", ef).load(str(directory))
    targets.createOrReplaceTempView("targets")
    frame = spark.createDataFrame(enumerate(queries.tolist()), "number int, v array<float>")
    frame.createOrReplaceTempView("queries")
    before = _bytes_read(spark)
    pairs = spark.sql(
        f"SELECT q.number, t.id FROM queries q JOIN targets t APPROX NEAREST {K}"
        " BY SIMILARITY vector_cosine_similarity(q.v, t.v)"
    ).collect()
    found: list[list[int]] = [[] for _ in queries]
    for number, neighbour in pairs:
        found[number].append(neighbour)
    return found, _bytes_read(spark) - before


def _bytes_read(spark: Any) -> int:
    file_systems = spark.sparkContext._jvm.org.apache.hadoop.fs.FileSystem
    return sum(each.getBytesRead() for each in file_systems.getAllStatistics())
