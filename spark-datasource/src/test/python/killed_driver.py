"""Two jobs and a stream, each through a catalog of its own, of a driver that waits to be killed.

Takes the connector's jar, a folder with the rows as `source`, and the addresses of the catalogs.
"""

import os
import sys
import threading
import traceback
from pathlib import Path

from processes import start_spark

COLUMNS = "id BIGINT, v ARRAY<FLOAT>"


def append(spark, folder, table):
    (spark.read.schema(COLUMNS).parquet(str(folder / "source")).writeTo(table)
     .option("onError", "deadletter").option("deadLetterPath", str(folder / "job-letters"))
     .append())


def stream(spark, folder, table):
    """An epoch for each file."""
    (spark.readStream.schema(COLUMNS).option("maxFilesPerTrigger", 1)
     .parquet(str(folder / "source")).writeStream
     .option("onError", "deadletter").option("deadLetterPath", str(folder / "stream-letters"))
     .option("checkpointLocation", str(folder / "checkpoint"))
     .trigger(availableNow=True).toTable(table).awaitTermination())


def fatal(write, *arguments):
    try:
        write(*arguments)
    finally:
        traceback.print_exc()
        os._exit(1)


def main(jar, folder, before, after, between):
    folder = Path(folder)
    (folder / "spark").mkdir()
    catalogs = {"before": before, "after": after, "between": between}
    spark = start_spark("local[2]", [jar], catalogs, folder / "spark")
    for catalog in catalogs:
        spark.conf.set(f"spark.sql.catalog.{catalog}.request-timeout-seconds", 86400)
    # None of the three returns: whichever does, or fails, ends the process.
    for table in ("before.uncommitted", "after.committed"):
        threading.Thread(target=fatal, args=(append, spark, folder, table)).start()
    fatal(stream, spark, folder, "between.replayed")


if __name__ == "__main__":
    main(*sys.argv[1:])
