"""Directories of segments, `CALL load` and dead letters on S3A, against a real S3 server."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
from object_store import ObjectStore, running_store, s3a_jars
from processes import start_spark
from pyarrow.fs import FileSelector
from pyspark.sql import DataFrame, SparkSession

COLUMNS = "id BIGINT, v ARRAY<FLOAT>, title STRING"
VECTORS = np.random.default_rng(1).random((300, 4), np.float32)
ROWS = [(i, v.tolist(), f"é{i}" if i % 7 else None) for i, v in enumerate(VECTORS)]
OPTIONS = {"vector.v.dimension": "4", "vector.v.metric": "euclidean", "shards": "2"}


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ObjectStore]:
    with running_store(tmp_path_factory.mktemp("store")) as running:
        running.client().create_dir("lake")
        yield running


@pytest.fixture(scope="module")
def spark(
    jar: Path, node: str, store: ObjectStore, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[SparkSession]:
    conf = tmp_path_factory.mktemp("spark") / "conf"
    conf.mkdir()
    (conf / "spark-defaults.conf").write_text(
        "".join(f"spark.hadoop.{key} {value}\n" for key, value in store.hadoop_options().items()))
    # With `local:`, Spark does not copy the SDK's several hundred megabytes.
    jars = [jar, *(f"local:{each}" for each in s3a_jars())]
    with start_spark("local[2]", jars, {"vec": node}, conf.parent) as session:
        # No test runs unless its requests go to this store.
        assert session.conf.get("spark.hadoop.fs.s3a.endpoint") == store.endpoint
        yield session


def save(spark: SparkSession, rows: list[tuple], path: str, mode: str = "errorifexists") -> None:
    frame = spark.createDataFrame(rows, COLUMNS)
    writer = frame.write.format("vicinal").options(**OPTIONS, keepVersionsHours=0)
    writer.mode(mode).save(f"s3a://{path}")


def load(spark: SparkSession, path: str) -> DataFrame:
    return spark.read.format("vicinal").load(f"s3a://{path}")


def create_table(spark: SparkSession, name: str) -> None:
    properties = ", ".join(f"'{key}' = '{value}'" for key, value in OPTIONS.items())
    spark.sql(f"CREATE TABLE vec.{name} ({COLUMNS}) TBLPROPERTIES ({properties})")


def rows_of(frame: DataFrame) -> list[tuple]:
    return sorted(map(tuple, frame.collect()))


def objects(store: ObjectStore, path: str) -> set[str]:
    listed = store.client().get_file_info(FileSelector(path, recursive=True))
    return {each.path for each in listed if each.is_file}


def test_a_large_directory_is_read_by_range_and_compacted(spark: SparkSession) -> None:
    vector = "transform(sequence(1, 16), i -> float(hash(id, i))) AS v"
    rows = spark.range(12_000).selectExpr("id", vector)
    rows.write.format("vicinal").option("large-directory-megabytes", 0).save("s3a://lake/large")
    spark.sql("CALL vec.system.compact_directory('s3a://lake/large')")
    load(spark, "lake/large").createTempView("large")
    nearest = spark.sql("""
        SELECT d.id FROM (SELECT v FROM large WHERE id = 7) q
        JOIN large d APPROX NEAREST 1 BY SIMILARITY vector_cosine_similarity(q.v, d.v)""")

    assert rows_of(nearest) == [(7,)]
    assert rows_of(load(spark, "lake/large")) == rows_of(rows)


def test_a_directory_is_read_joined_and_loaded(spark: SparkSession) -> None:
    save(spark, ROWS[:20], "lake/my docs")
    save(spark, ROWS[10:], "lake/my docs", "append")
    load(spark, "lake/my docs").createTempView("docs")
    nearest = spark.sql("""
        SELECT d.id FROM (SELECT array(0.5F, 0.5F, 0.5F, 0.5F) AS v) q
        JOIN docs d EXACT NEAREST 5 BY DISTANCE vector_l2_distance(q.v, d.v)""")
    create_table(spark, "loaded")
    spark.sql("CALL vec.system.load('loaded', 's3a://lake/my docs')")

    assert rows_of(spark.table("docs")) == ROWS
    expected = np.linalg.norm(VECTORS - 0.5, axis=1).argsort()[:5]
    assert {row.id for row in nearest.collect()} == set(expected)
    assert rows_of(spark.table("vec.loaded")) == ROWS


def test_an_overwrite_replaces_all_or_nothing(spark: SparkSession, store: ObjectStore) -> None:
    save(spark, ROWS, "lake/replaced")
    first = objects(store, "lake/replaced")

    with pytest.raises(Exception, match="has been written"):
        save(spark, ROWS[:1], "lake/replaced")
    with pytest.raises(Exception, match="dimension"):
        save(spark, [*ROWS[:9], (-1, [1.0], None)], "lake/replaced", "overwrite")
    assert rows_of(load(spark, "lake/replaced")) == ROWS

    save(spark, ROWS[:10], "lake/replaced", "overwrite")
    assert rows_of(load(spark, "lake/replaced")) == ROWS[:10]
    assert first
    assert first.isdisjoint(objects(store, "lake/replaced"))


def test_simultaneous_appends_lose_nothing(spark: SparkSession, store: ObjectStore) -> None:
    def append(number: int) -> None:
        rows = spark.sql(f"SELECT explode(array(-1L, {number})) id, array(1F, 2F, 3F, 4F) v")
        rows.write.format("vicinal").options(**OPTIONS).mode("append").save("s3a://lake/raced")

    with ThreadPoolExecutor(4) as writers:
        list(writers.map(append, range(8)))

    assert sorted(row.id for row in load(spark, "lake/raced").collect()) == list(range(-1, 8))
    files = sorted(path for path in objects(store, "lake/raced") if "/segments-" not in path)
    assert [path.split("-")[:2] for path in files] == [
        ["lake/raced/manifest", str(version)] for version in range(1, 9)]


def test_each_dead_letter_is_stored_once(spark: SparkSession, store: ObjectStore) -> None:
    create_table(spark, "checked")
    frame = spark.createDataFrame([(-1, [1.0], "short"), *ROWS, (-2, None, "none")], COLUMNS)
    options = {"onError": "deadletter", "deadLetterPath": "s3a://lake/letters"}
    frame.writeTo("vec.checked").options(**options).append()

    letters = [
        json.loads(line)
        for path in objects(store, "lake/letters")
        for line in store.client().open_input_stream(path).read().splitlines()
    ]
    assert sorted(json.loads(letter["row"])["title"] for letter in letters) == ["none", "short"]
    assert spark.read.json("s3a://lake/letters").count() == 2
    assert rows_of(spark.table("vec.checked")) == ROWS
