"""Runs trial_lakes.py on each release of Spark, since a process has only one."""

import pytest
from lakes import ICEBERG
from maven import maven_jars
from processes import ROOT
from test_releases import OLDEST, passing


@pytest.mark.slow
@pytest.mark.parametrize(("version", "module"), [(OLDEST, "3.5"), ("4.1.4", "."), ("4.2.0", ".")])
def test_collections_follow_real_iceberg_and_delta_tables(version: str, module: str) -> None:
    passing(version, ["trial_lakes.py"], VICINAL_SPARK_MODULE=module)


@pytest.mark.slow
def test_documents_follow_real_iceberg_on_two_executors() -> None:
    [jar] = maven_jars(ICEBERG[4, 1], ROOT / "target/lakes")
    [embedder] = ROOT.glob("embedding/target/vicinal-embedding-*.jar")
    passing(
        "4.1.4",
        ["trial_iceberg_documents.py"],
        VICINAL_SPARK_MODULE=".",
        VICINAL_EXTRA_JAR=f"{jar},{embedder}",
        VICINAL_SPARK_MASTER="local-cluster[2,1,1024]",
    )


@pytest.mark.slow
@pytest.mark.parametrize("version", ["1.6.1", "1.10.1"])
def test_collections_follow_earlier_releases_of_iceberg(version: str) -> None:
    artifact = f"org.apache.iceberg:iceberg-spark-runtime-3.5_2.12:{version}"
    [jar] = maven_jars([artifact], ROOT / "target/lakes")
    passing(
        OLDEST,
        ["trial_iceberg.py"],
        VICINAL_SPARK_MODULE="3.5",
        VICINAL_EXTRA_JAR=str(jar),
        VICINAL_SPARK_MASTER="local[2]",
    )


@pytest.mark.slow
@pytest.mark.parametrize("seed", ["2", "3", "4"])
def test_many_schema_changes_give_the_rows_of_iceberg(seed: str) -> None:
    [jar] = maven_jars(ICEBERG[3, 5], ROOT / "target/lakes")
    passing(
        OLDEST,
        ["trial_iceberg.py", "-k", "random_schema_changes"],
        VICINAL_SEED=seed,
        VICINAL_TWIN_STEPS="65",
        VICINAL_SPARK_MODULE="3.5",
        VICINAL_EXTRA_JAR=str(jar),
        VICINAL_SPARK_MASTER="local[2]",
    )
