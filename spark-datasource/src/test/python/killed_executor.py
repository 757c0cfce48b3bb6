"""A job on executors that are processes, one of which dies after it has staged a segment.

Takes the connector's jar, the node and an empty folder; prints what the collection has afterwards.
"""

import json
import os
import signal
import sys
from pathlib import Path

from pyspark import TaskContext
from pyspark.sql import SparkSession

ROWS = 3000  # of a task, and of 2 KB each: five buffers

jar, node, folder = sys.argv[1:]
killed = Path(folder) / "killed"


def executor():
    """The process id of the JVM whose worker this is."""
    pid = os.getpid()
    while Path(f"/proc/{pid}/comm").read_text().strip() != "java":
        pid = int(Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[1])
    return pid


def rows(partition, _):
    """Each attempt writes ids of its own, so that what the first has staged would be seen."""
    attempt = TaskContext.get().attemptNumber()
    for row in range(ROWS):
        yield (2 * attempt + partition) * ROWS + row, [float(row), 1.0], attempt, "x" * 2000
    if partition == 0 and attempt == 0:
        # Far more has been read by now than a pipe holds: the first buffers are staged.
        killed.touch()
        os.kill(executor(), signal.SIGKILL)


os.environ["PYSPARK_PYTHON"] = sys.executable
os.environ["PYSPARK_SUBMIT_ARGS"] = f"--jars {jar} pyspark-shell"
spark = (
    SparkSession.builder.master("local-cluster[1,1,1024]")
    .config("spark.ui.enabled", "false")
    .config("spark.driver.host", "127.0.0.1")
    .config("spark.driver.bindAddress", "127.0.0.1")
    .config("spark.executor.extraJavaOptions", f"-XX:TieredStopAtLevel=1 -Djava.io.tmpdir={folder}")
    .config("spark.sql.shuffle.partitions", "1")
    .config("spark.sql.warehouse.dir", folder)
    .config("spark.sql.catalog.vec", "io.vicinal.spark.VicinalCatalog")
    .config("spark.sql.catalog.vec.uri", node)
    .getOrCreate())
columns = "id BIGINT, v ARRAY<FLOAT>, attempt INT, text STRING"
spark.sql(f"CREATE TABLE vec.survivor ({columns}) TBLPROPERTIES ('shards' = '2',"
          " 'vector.v.dimension' = '2', 'vector.v.hnsw.ef-construction' = '16')")
source = spark.sparkContext.parallelize([], 2).mapPartitionsWithIndex(rows)
spark.createDataFrame(source, columns).writeTo("vec.survivor").option(
    "write-buffer-megabytes", 1).append()
found = spark.sql(
    f"SELECT id DIV {ROWS}, count(*) FROM vec.survivor GROUP BY 1 ORDER BY 1").collect()
spark.stop()
print(json.dumps({"killed": killed.exists(), "rows": [list(row) for row in found]}))
