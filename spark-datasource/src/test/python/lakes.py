"""A Spark session with real Iceberg (catalog `ice`) and Delta.

As a program, `lakes.py NODE FOLDER WAREHOUSE` is a driver to be killed: it syncs the source and the
collection on each line of its input, and answers with the seconds that this took.
"""

import sys
import time
from collections.abc import Sequence
from pathlib import Path

from maven import maven_jars
from processes import ROOT, start_spark
from py4j.java_gateway import JavaClass
from pyspark.sql import SparkSession
from releases import RELEASE, jar_under_test

DELTA_4 = [f"io.delta:delta-{part}:4.4.1" for part in ("storage", "kernel-api", "kernel-defaults")]
DELTA = {
    (3, 5): ["io.delta:delta-spark_2.12:3.3.2", "io.delta:delta-storage:3.3.2"],
    (4, 1): ["io.delta:delta-spark_4.1_2.13:4.4.1", *DELTA_4],
    (4, 2): ["io.delta:delta-spark_4.2_2.13:4.4.1", *DELTA_4],
}
ICEBERG = {
    (3, 5): ["org.apache.iceberg:iceberg-spark-runtime-3.5_2.12:1.12.0"],
    (4, 1): ["org.apache.iceberg:iceberg-spark-runtime-4.1_2.13:1.12.0"],
}
FEED = "'delta.enableChangeDataFeed' = 'true'"
MERGE_ON_READ = ", ".join(
    f"'write.{command}.mode' = 'merge-on-read'" for command in ("delete", "update", "merge")
)
# What follows USING, by kind of table.
KINDS = {
    "iceberg_cow": "iceberg TBLPROPERTIES ('format-version' = '1')",
    "iceberg_mor": f"iceberg TBLPROPERTIES ('format-version' = '2', {MERGE_ON_READ})",
    "iceberg_dv": f"iceberg TBLPROPERTIES ('format-version' = '3', {MERGE_ON_READ})",
    "delta_cow": f"delta TBLPROPERTIES ({FEED})",
    "delta_dv": f"delta TBLPROPERTIES ({FEED}, 'delta.enableDeletionVectors' = 'true',"
    " 'delta.columnMapping.mode' = 'name')",
}


def start_with_lakes(
    node: str, folder: Path, warehouse: Path, jar: Path | None = None, more: Sequence[Path] = ()
) -> SparkSession:
    extensions = [
        "io.vicinal.spark.VicinalSparkExtensions",
        "io.delta.sql.DeltaSparkSessionExtension",
    ]
    if RELEASE in ICEBERG:
        extensions.append("org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions")
    settings = {
        "spark.sql.extensions": ",".join(extensions),
        "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
        "spark.sql.catalog.ice": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.ice.type": "hadoop",
        "spark.sql.catalog.ice.warehouse": str(warehouse),
        "spark.databricks.delta.snapshotPartitions": "1",
        "spark.databricks.delta.retentionDurationCheck.enabled": "false",
        "spark.sql.sources.parallelPartitionDiscovery.parallelism": "1",
        "spark.sql.artifact.isolation.enabled": "false",
        "spark.sql.codegen.cache.maxEntries": "2000",
        "spark.ui.showConsoleProgress": "false",
    }
    jars = maven_jars([*DELTA[RELEASE], *ICEBERG.get(RELEASE, [])], ROOT / "target/lakes")
    connector = jar or jar_under_test()
    return start_spark("local[2]", [connector, *jars, *more], {"vec": node}, folder, settings)


def delete_by_equality(spark: SparkSession, name: str, **values: object) -> None:
    """Commits an equality delete, which Flink writes and Spark's SQL does not."""
    iceberg = spark._jvm.org.apache.iceberg
    table = iceberg.spark.Spark3Util.loadIcebergTable(spark._jsparkSession, name)
    schema = table.schema().select(list(values))
    ids = spark.sparkContext._gateway.new_array(spark._jvm.int, len(values))
    for place, column in enumerate(values):
        ids[place] = schema.findField(column).fieldId()
    file = table.encryption().encrypt(table.io().newOutputFile(f"{table.location()}/eq.parquet"))
    if isinstance(before_1_12 := iceberg.data.GenericAppenderFactory, JavaClass):
        writers = before_1_12(table.schema(), table.spec(), ids, schema, None)
        writer = writers.newEqDeleteWriter(file, iceberg.FileFormat.PARQUET, None)
    else:
        builder = iceberg.data.GenericFileWriterFactory.Builder(table)
        writers = builder.equalityFieldIds(ids).equalityDeleteRowSchema(schema).build()
        writer = writers.newEqualityDeleteWriter(file, table.spec(), None)
    writer.write(iceberg.data.GenericRecord.create(schema).copy(values))
    writer.close()
    table.newRowDelta().addDeletes(writer.toDeleteFile()).commit()


def main(node: str, folder: str, warehouse: str) -> None:
    spark = start_with_lakes(node, Path(folder), Path(warehouse))
    for line in sys.stdin:
        source, collection = line.strip().rsplit(maxsplit=1)
        start = time.monotonic()
        spark.sql(f"SELECT * FROM vicinal_call('vec.system.sync', '{source}', '{collection}')")
        print(time.monotonic() - start, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
