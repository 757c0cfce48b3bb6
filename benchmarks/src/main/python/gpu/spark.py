"""Times joins in Spark SQL from Parquet to Parquet, with the jar for GPUs and without it."""

import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import numpy
import pyarrow.parquet
import spark_session

K = 10
FILES = 16
WITHIN = 0.02
# The CPU's exact join takes only one in so many queries, since its time is proportional to them.
CPU_SHARE = 8
REQUIRED = {"spark.vicinal.gpu.required": "true"}
JOIN = """
SELECT q.id AS query, t.id AS target FROM parquet.`{queries}` q JOIN parquet.`{targets}` t
{mode} NEAREST {k} BY SIMILARITY vector_cosine_similarity(q.v, t.v)
"""


def write(folder: Path, vectors: Any) -> Path:
    """Parquet files with the columns id, from 0, and v."""
    folder.mkdir()

    def write_part(ids: Any) -> None:
        part = vectors[ids[0] : ids[-1] + 1]
        column = pyarrow.FixedSizeListArray.from_arrays(part.reshape(-1), part.shape[1])
        table = pyarrow.table({"id": ids, "v": column})
        pyarrow.parquet.write_table(table, folder / f"{ids[0]}.parquet", use_dictionary=False)

    with ThreadPoolExecutor() as pool:
        list(pool.map(write_part, numpy.array_split(numpy.arange(len(vectors)), FILES)))
    return folder


@contextmanager
def session(jars: list[Path], cores: int, folder: Path, **settings: str) -> Iterator[Any]:
    """A local session with 4 GiB of heap for each core, in a JVM of its own."""
    from pyspark import SparkContext

    own = {"spark.sql.extensions": "io.vicinal.spark.VicinalSparkExtensions", **settings}
    names = ",".join(map(str, jars))
    with spark_session.session(names, cores, folder, own, f"{4 * cores}g") as spark:
        jvm = spark_session.process(spark)
        yield spark
    jvm.terminate()
    jvm.wait()
    SparkContext._gateway = SparkContext._jvm = None


def join(spark: Any, mode: str, queries: Path, targets: Path, result: Path) -> float:
    """Runs one join, and returns its seconds."""
    start = time.perf_counter()
    rows = spark.sql(JOIN.format(mode=mode, k=K, queries=queries, targets=targets))
    rows.write.mode("overwrite").parquet(str(result))
    return round(time.perf_counter() - start, 2)


def recall(result: Path, truth: Path) -> float:
    """The share of the pairs of one result that another has."""

    def pairs(folder: Path) -> Any:
        table = pyarrow.parquet.read_table(folder)
        return table["query"].to_numpy() << 32 | table["target"].to_numpy()

    return float(numpy.isin(pairs(truth), pairs(result)).mean())


def measure(jars: list[Path], queries: Any, targets: Any, folder: Path) -> dict[str, object]:
    """Joins with both jars, and then with the first alone. Lists have the runs of one session."""
    cores = os.cpu_count() or 1
    asked, searched = write(folder / "q", queries), write(folder / "t", targets)
    some = write(folder / "some", queries[: len(queries) // CPU_SHARE])
    exact, approximate, on_cpu = folder / "exact", folder / "approximate", folder / "cpu"
    with session(jars, cores, folder, **REQUIRED) as spark:
        gpu = [join(spark, "EXACT", asked, searched, exact) for _ in range(3)]
    with session(jars[:1], cores, folder) as spark:
        approx = [join(spark, "APPROX", asked, searched, approximate) for _ in range(2)]
        part = join(spark, "EXACT", some, searched, on_cpu)
    return {
        "gpu_exact_seconds": gpu,
        "cpu_approx_seconds": approx,
        "cpu_approx_recall": recall(approximate, exact),
        f"cpu_exact_seconds_of_one_in_{CPU_SHARE}_queries": part,
        "cpu_exact_pairs_found_on_gpu": recall(exact, on_cpu),
    }


def duplicates(jars: list[Path], vectors: Any, folder: Path) -> dict[str, object]:
    """Makes every tenth row a noisy copy of the row before, and finds them with 8 GiB of a GPU."""
    originals = vectors[0:-1:10]
    random = numpy.random.default_rng(1)
    spread = random.uniform(0, WITHIN, (len(originals), 1)) * 2 / vectors.shape[1]
    noise = random.standard_normal(originals.shape, "f4") * numpy.sqrt(spread).astype("f4")
    vectors[1::10] = originals + noise
    cosines = (originals * vectors[1::10]).sum(1) / numpy.linalg.norm(vectors[1::10], axis=1)
    planted = 10 * numpy.flatnonzero(1 - cosines < WITHIN)
    rows, result = write(folder / "rows", vectors), folder / "clusters"
    budget = {"spark.vicinal.gpu.memoryMegabytes": "8192"}
    with session(jars, os.cpu_count() or 1, folder, **REQUIRED, **budget) as spark:
        spark.sparkContext.addPyFile(str(jars[0]))
        from vicinal_spark import near_duplicates

        start = time.perf_counter()
        found = near_duplicates(spark.read.parquet(str(rows)), "v", within=WITHIN, metric="cosine")
        found.write.parquet(str(result))
        seconds = time.perf_counter() - start
    clusters = pyarrow.parquet.read_table(result).sort_by("id")["cluster"].to_numpy()
    return {
        "seconds": round(seconds, 1),
        "rows_a_second": round(len(vectors) / seconds),
        "recall": float((clusters[planted] == clusters[planted + 1]).mean()),
    }
