"""A Spark application with two executor processes, which merges a table into its collection.

`python -m cdc_site.spark_driver JARS NODE KEY_FILE JDBC_URL COLLECTION` does so whenever the file
`query` of its working directory changes, with the rows of that query.
"""

import os
import sys
import time
from pathlib import Path

import pyspark
from checksum_endpoint import VECTOR_IN_SPARK
from py4j.protocol import Py4JJavaError
from pyspark.errors import PySparkException
from pyspark.sql import SparkSession

from cdc_site.services import POLL_SECONDS, QUICK_START

EXECUTORS = 2


def start(jars: str, node: str, key_file: str) -> SparkSession:
    # Executors have their folders below Spark's home.
    for part in map(Path, ("bin", "jars", "python")):
        if not part.exists():
            part.symlink_to(Path(pyspark.__file__).parent / part)
    flags = " ".join([*QUICK_START, "-Duser.timezone=GMT"])
    os.environ.update(
        SPARK_HOME=str(Path.cwd()), SPARK_LOCAL_IP="127.0.0.1",
        PYSPARK_SUBMIT_ARGS=f"--jars {jars} --driver-java-options '{flags}' pyspark-shell")
    return SparkSession.builder.master(f"local-cluster[{EXECUTORS},1,1024]").config(map={
        "spark.cores.max": EXECUTORS,
        "spark.scheduler.minRegisteredResourcesRatio": 1,
        "spark.scheduler.maxRegisteredResourcesWaitingTime": "10min",
        "spark.executor.extraJavaOptions": flags,
        "spark.local.dir": str(Path.cwd()),
        "spark.ui.enabled": False,
        "spark.ui.showConsoleProgress": False,
        "spark.sql.shuffle.partitions": EXECUTORS,
        "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
        "spark.sql.catalog.vec.uri": node,
        "spark.sql.catalog.vec.api-key-file": key_file,
    }).getOrCreate()


def merge(spark: SparkSession, url: str, query: str, collection: str) -> None:
    halves = [f"doc % {EXECUTORS} = {rest}" for rest in range(EXECUTORS)]
    rows = spark.read.jdbc(url, f"({query}) AS present", predicates=halves,
                           properties={"driver": "org.postgresql.Driver"})
    rows.selectExpr("*", f"{VECTOR_IN_SPARK} AS embedding").createOrReplaceTempView("present")
    spark.sql(f"""
        MERGE INTO vec.{collection} old USING present ON old.doc = present.doc
        WHEN MATCHED THEN UPDATE SET *
        WHEN NOT MATCHED THEN INSERT *
        WHEN NOT MATCHED BY SOURCE THEN DELETE""")


def main(jars: str, node: str, key_file: str, url: str, collection: str) -> None:
    spark = start(jars, node, key_file)
    merged = ""
    while True:
        if (query := Path("query").read_text()) != merged:
            try:
                merge(spark, url, query, collection)
                merged = query
            except (Py4JJavaError, PySparkException) as failure:
                # A server may be restarting. If no attempt succeeds, the trial times out.
                print(failure, flush=True)
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main(*sys.argv[1:])
