"""The shortest syncs from real Iceberg, whose jar VICINAL_EXTRA_JAR names."""

import os
from pathlib import Path
from types import ModuleType
from typing import Any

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


@pytest.mark.slow  # Eight syncs.
def test_follows_the_changes_of_a_table_that_shows_one_snapshot_as_in_nessie(
    spark: SparkSession, vicinal_spark: ModuleType, warehouse: Path, tmp_path: Path
) -> None:
    rows = "SELECT id AS doc, array(1f) AS v FROM range(0, 9, 1, 1)"
    spark.sql(f"CREATE TABLE ice.db.hidden USING {KINDS['iceberg_mor']} AS {rows}")
    targets = ["vec.hidden", str(tmp_path / "hidden")]

    def sync_after(*statements: str) -> list[Any]:
        for statement in statements:
            spark.sql(statement)
        jvm = spark._jvm
        table = jvm.org.apache.iceberg.spark.Spark3Util.loadIcebergTable(
            spark._jsparkSession, "ice.db.hidden")
        table.expireSnapshots().expireOlderThan(2**62).cleanExpiredFiles(False).commit()
        assert spark.table("ice.db.hidden.snapshots").count() == 1
        return [vicinal_spark.sync(spark, "ice.db.hidden", to, primary_key="doc") for to in targets]

    sync_after()
    for first in sync_after(
        "ALTER TABLE ice.db.hidden SET TBLPROPERTIES ('nessie.commit.id' = 'a1')",
        "DELETE FROM ice.db.hidden WHERE doc = 0",
    ):
        assert "Nessie shows only" in first.reason
    for done in sync_after(
        "UPDATE ice.db.hidden SET doc = 20 WHERE doc = 1", "DELETE FROM ice.db.hidden WHERE doc = 2"
    ):
        assert (done.action, done.upserted, done.deleted) == ("update", 1, 2)
    expected = sorted(spark.table("ice.db.hidden").select("doc").collect())
    for copy in (spark.table(targets[0]), spark.read.format("vicinal").load(targets[1])):
        assert sorted(copy.select("doc").collect()) == expected

    collected = list((warehouse / "db/hidden/metadata").glob("snap-*.avro"))
    spark.sql("DELETE FROM ice.db.hidden WHERE doc = 3")
    for manifest_list in collected:
        manifest_list.unlink()
    assert [done.action for done in sync_after()] == ["reload", "reload"]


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


def test_a_sample_of_the_life_cycle(
    spark: SparkSession, vicinal_spark: ModuleType, supervised_node: SupervisedNode, warehouse: Path
) -> None:
    LifeCycle(Source(spark, "iceberg_mor", warehouse), vicinal_spark, supervised_node.rest).run(5)


def test_random_schema_changes_writes_and_time_travel_give_the_rows_of_iceberg(
    spark: SparkSession, vicinal_spark: ModuleType
) -> None:
    steps = int(os.environ.get("VICINAL_TWIN_STEPS", "6"))
    counts = TwinTables(spark, vicinal_spark, SEED).run(steps)
    print(f"VICINAL_SEED={SEED}: {dict(counts)}")
