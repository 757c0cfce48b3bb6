"""An appended directory, and the checkpoint of a stream from one table into another."""

import os
import sys
from pathlib import Path

from pyspark.sql import DataFrame, SparkSession
from pyspark.sql.functions import col
from release import QUICK_START, Release

# The columns of row `id`, of every type that a table has. The tests evaluate them, too.
COLUMNS = [
    "id",
    "array(float(id), float(id % 3)) AS v",
    "if(id % 4 = 0, NULL, id % 2 = 0) AS flag",
    "int(id - 5) AS small",
    "id * 4294967296 AS large",
    "float(id / 4) AS single",
    "double(id) / 7 AS precise",
    "if(id % 5 = 0, NULL, concat('grün ', id)) AS text",
    "date_add(DATE '1969-12-25', int(id)) AS day",
    "timestamp_micros(id * 1000001 - 5000000) AS moment",
    "unhex(hex(id * 255)) AS bytes",
    "if(id % 3 = 0, NULL, array_repeat(string(id), int(id % 4))) AS tags",
    "CAST(id / 8 AS DECIMAL(20, 3)) AS price",
    "if(id % 7 = 0, NULL, named_struct('n', smallint(id), 'm', map('a', array(id)))) AS nested",
]


def start_spark(release: Release, uri: str, work: Path) -> SparkSession:
    (jar,) = (release.checkout / "spark-datasource" / "target").glob("vicinal-spark-*.jar")
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable)
    return (
        SparkSession.Builder()
        .master("local[2]")
        .config("spark.jars", str(jar))
        .config("spark.driver.extraJavaOptions", QUICK_START)
        .config("spark.ui.enabled", "false")
        .config("spark.sql.shuffle.partitions", "2")
        .config("spark.sql.warehouse.dir", str(work / "warehouse"))
        .config("spark.sql.catalog.released", "io.vicinal.spark.VicinalCatalog")
        .config("spark.sql.catalog.released.uri", uri)
        .getOrCreate()
    )


def write(release: Release, folder: Path) -> None:
    """Rows 0 to 29 in the directory; a stream that has copied 0 to 19, and has 20 to 29 to go."""
    (folder / "columns.txt").write_text("\n".join(COLUMNS), encoding="utf-8")
    with (
        release.node(folder / "data") as node,
        start_spark(release, node.flight, folder.parent) as spark,
    ):

        def rows(start: int, end: int) -> DataFrame:
            return spark.range(start, end).selectExpr(*COLUMNS)

        properties = {"vector.v.dimension": "2", "vector.v.metric": "euclidean", "shards": "2"}
        # The append replaces rows 15 to 19, which leaves deletes in the older segments.
        first = rows(0, 15).union(rows(45, 50).withColumn("id", col("id") - 30))
        directory = first.write.format("vicinal").options(**properties)
        directory.option("write-tasks", 2).save(str(folder / "directory"))
        rows(15, 30).write.format("vicinal").mode("append").save(str(folder / "directory"))

        # An inverted file and a text index give a directory the layout that is read by range.
        indexes = {"vector.v.index": "ivf", "text.text.analyzer": "english"}
        lists = rows(0, 30).write.format("vicinal").options(**properties, **indexes)
        lists.save(str(folder / "lists"))

        for table in ("source", "sink"):
            creation = rows(0, 0).writeTo(f"released.{table}")
            for key, value in properties.items():
                creation = creation.tableProperty(key, value)
            creation.create()
        for start in (0, 10):
            rows(start, start + 10).writeTo("released.source").append()
            stream = spark.readStream.table("released.source").writeStream
            stream = stream.option("checkpointLocation", str(folder / "checkpoint"))
            stream.trigger(availableNow=True).toTable("released.sink").awaitTermination()
        rows(20, 30).writeTo("released.source").append()
