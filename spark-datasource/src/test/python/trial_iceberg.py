"""The shortest syncs from real Iceberg, whose jar VICINAL_EXTRA_JAR names."""

import os
from pathlib import Path
from types import ModuleType

import pytest
from lakes import KINDS, delete_by_equality
from life_cycle import SEED, LifeCycle, Source
from processes import SupervisedNode
from pyspark.sql import SparkSession
from released_lakes import assert_syncs_continue
from twin_tables import TwinTables


@pytest.fixture(scope="module", autouse=True)
def warehouse(spark: SparkSession, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("lake")
    spark.conf.set("spark.sql.catalog.ice", "org.apache.iceberg.spark.SparkCatalog")
    spark.conf.set("spark.sql.catalog.ice.type", "hadoop")
    spark.conf.set("spark.sql.catalog.ice.warehouse", str(folder))
    return folder


def test_continues_the_sync_of_a_release(
    spark: SparkSession, vicinal_spark: ModuleType, tmp_path: Path
) -> None:
    assert_syncs_continue(spark, vicinal_spark, "iceberg_mor", tmp_path)


def test_follows_an_iceberg_table(spark: SparkSession, vicinal_spark: ModuleType) -> None:
    rows = "SELECT id AS doc, array(1f) AS v FROM range(0, 3, 1, 1)"
    spark.sql(f"CREATE TABLE ice.db.t USING {KINDS['iceberg_mor']} AS {rows}")

    loaded = vicinal_spark.sync(spark, "ice.db.t", "vec.follower", primary_key=["doc"])
    spark.sql("UPDATE ice.db.t SET doc = 7 WHERE doc = 1")
    updated = vicinal_spark.sync(spark, "ice.db.t", "vec.follower")

    assert (loaded.action, loaded.upserted) == ("load", 3)
    assert (updated.action, updated.upserted, updated.deleted) == ("update", 1, 1)
    assert sorted(row.doc for row in spark.table("vec.follower").collect()) == [0, 2, 7]


def test_names_nessie_as_the_reason_of_a_reload(
    spark: SparkSession, vicinal_spark: ModuleType
) -> None:
    spark.sql(
        "CREATE TABLE ice.db.hidden USING iceberg TBLPROPERTIES ('nessie.commit.id' = 'a1')"
        " AS SELECT id AS doc, array(1f) AS v FROM range(0, 3, 1, 1)"
    )
    vicinal_spark.sync(spark, "ice.db.hidden", "vec.hidden", primary_key="doc")
    spark.sql("DELETE FROM ice.db.hidden WHERE doc = 0")
    table = spark._jvm.org.apache.iceberg.spark.Spark3Util.loadIcebergTable(
        spark._jsparkSession, "ice.db.hidden"
    )
    table.expireSnapshots().expireOlderThan(2**62).cleanExpiredFiles(False).commit()

    done = vicinal_spark.sync(spark, "ice.db.hidden", "vec.hidden")

    assert "Nessie shows only the current snapshot" in done.reason
    assert sorted(row.doc for row in spark.table("vec.hidden").collect()) == [1, 2]


def test_loads_no_row_that_was_deleted_by_more_columns_than_the_key(
    spark: SparkSession, vicinal_spark: ModuleType
) -> None:
    rows = "SELECT 'eu' AS region, string(id) AS sku, array(1f) AS v FROM range(0, 3, 1, 1)"
    spark.sql(f"CREATE TABLE ice.db.skus USING {KINDS['iceberg_mor']} AS {rows}")
    delete_by_equality(spark, "ice.db.skus", region="eu", sku="1")

    vicinal_spark.sync(spark, "ice.db.skus", "vec.skus", primary_key="sku")

    # Only now: an earlier scan would fill Iceberg's cache, and hide the fault.
    live = sorted(spark.table("ice.db.skus").select("sku").collect())
    assert sorted(spark.table("vec.skus").select("sku").collect()) == live == [("0",), ("2",)]


@pytest.mark.slow  # test_follows_an_iceberg_table syncs changes, and SyncTest has the reloads.
def test_a_sample_of_the_life_cycle(
    spark: SparkSession, vicinal_spark: ModuleType, supervised_node: SupervisedNode, warehouse: Path
) -> None:
    LifeCycle(Source(spark, "iceberg_mor", warehouse), vicinal_spark, supervised_node.rest).run(5)


@pytest.mark.slow  # SyncTest follows renames, drops and widenings, and keeps its snapshots.
def test_random_schema_changes_writes_and_time_travel_give_the_rows_of_iceberg(
    spark: SparkSession, vicinal_spark: ModuleType
) -> None:
    steps = int(os.environ.get("VICINAL_TWIN_STEPS", "6"))
    counts = TwinTables(spark, vicinal_spark, SEED).run(steps)
    print(f"VICINAL_SEED={SEED}: {dict(counts)}")
