"""What searches of a directory fetch through Hadoop's clients of Azure and of S3."""

import importlib
import os
import sys
from pathlib import Path

import pyspark
from counting_store import BUCKET, CONTAINER, serving
from maven import maven_jars
from object_store import INSTALLED, S3A, ObjectStore
from processes import start_spark

VECTOR = "transform(sequence(1, 256), i -> float(hash(id % 400, i) + hash(id, i) / 4)) AS v"


def clients() -> list[Path]:
    """The jars of ABFS and S3A for the Hadoop of this PySpark."""
    [api] = (Path(pyspark.__file__).parent / "jars").glob("hadoop-client-api-*.jar")
    hadoop = api.stem.removeprefix("hadoop-client-api-")
    sdk = ["com.amazonaws:aws-java-sdk-bundle:1.12.262"] if hadoop < "3.4" else S3A[1:]
    stores = [f"org.apache.hadoop:hadoop-{store}:{hadoop}" for store in ("azure", "aws")]
    return maven_jars([*stores, *sdk], INSTALLED)


def test_four_queries_fetch_from_abfs_at_most_twice_what_they_do_from_s3(
    jar: Path, tmp_path: Path
) -> None:
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    sys.path.append(str(jar))
    knn_join = importlib.import_module("vicinal_spark").knn_join
    lake = tmp_path / "lake"
    jars = [jar, *(f"local:{each}" for each in clients())]
    with serving(lake) as store:
        options = store.abfs_options() | ObjectStore(f"http://{store.address}").hadoop_options()
        settings = {f"spark.hadoop.{key}": value for key, value in options.items()}
        with start_spark("local[2]", jars, {}, tmp_path, settings) as spark:
            # No query runs unless its requests go to this store.
            assert spark.conf.get("spark.hadoop.fs.s3a.endpoint") == f"http://{store.address}"
            writer = spark.range(0, 40_000, 1, 2).selectExpr("id", VECTOR).write.format("vicinal")
            writer.option("vector.v.index", "ivf").save(str(lake / "docs"))
            queries = spark.range(1, 5).selectExpr("id", VECTOR)

            for location in (store.s3a("docs"), store.abfs("docs")):
                docs = spark.read.format("vicinal").load(location)
                pairs = knn_join(queries, docs, "v", k=1).select("q.id", "t.id").collect()
                assert sorted(map(tuple, pairs)) == [(n, n) for n in range(1, 5)]

    size = sum(each.stat().st_size for each in lake.rglob("*") if each.is_file())
    print(f"a directory of {size:,} bytes: ABFS {store.fetched[CONTAINER]:,} bytes fetched,"
          f" S3A {store.fetched[BUCKET]:,}")
    assert 0 < store.fetched[CONTAINER] <= 2 * store.fetched[BUCKET] < size
