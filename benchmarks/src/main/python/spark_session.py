"""A local session of PySpark that has nothing of ours but the connector's jar."""

import contextlib
import os
import shlex
import subprocess
import sys

import kernels
from ann.errors import Refused

# As bin/vicinal builds the server. Prints the jar.
BUILD = """
set -euo pipefail
me=bin/bench home=$1 module=$2
source "$home/bin/toolchain.sh"
find_java "a JDK" VICINAL_JAVA
jar() { compgen -G "$home/$module/target/vicinal-spark-*.jar" | grep -vE -- '-(tests|sources|shaded).jar$'; }
if ! built=$(jar) || newer_sources "$built" "$home"/{api,arrow,core,simd,protocol,client,spark-datasource}; then
  echo "$me: building the connector" >&2
  build "$module" "$home/target/bench-build.log" >&2
fi
jar
"""


def jar(module="spark-datasource", root=kernels.ROOT):
    """The connector of a checkout, which is built where that is due."""
    done = subprocess.run(["bash", "-c", BUILD, "bash", str(root), module], stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise Refused("there is no connector to run")
    return done.stdout.strip()


@contextlib.contextmanager
def session(connector, tasks, folder, settings, heap="2g"):
    """A session that runs so many tasks at once, and has its files in a folder."""
    from pyspark.sql import SparkSession

    os.environ["PYSPARK_PYTHON"] = sys.executable
    os.environ["PYSPARK_SUBMIT_ARGS"] = shlex.join(["--jars", connector, "--driver-memory", heap, "pyspark-shell"])
    fixed = {"spark.ui.enabled": "false", "spark.ui.showConsoleProgress": "false", "spark.log.level": "ERROR",
             "spark.driver.host": "127.0.0.1", "spark.driver.bindAddress": "127.0.0.1",
             "spark.local.dir": str(folder / "spark"), "spark.sql.warehouse.dir": str(folder / "warehouse")}
    spark = SparkSession.builder.master(f"local[{tasks}]").config(map=fixed | settings).getOrCreate()
    try:
        yield spark
    finally:
        spark.stop()


def process(spark):
    """Its JVM."""
    return spark.sparkContext._gateway.proc


def write_vectors(file, rows):
    """A Parquet file with the columns id, from 0, and v."""
    write_batches(file, [rows], rows.shape[1])


def write_batches(file, batches, dimension):
    """The same from one array after the other."""
    import pyarrow
    import pyarrow.parquet

    schema = pyarrow.schema({"id": pyarrow.int64(), "v": pyarrow.list_(pyarrow.float32(), dimension)})
    first = 0
    with pyarrow.parquet.ParquetWriter(file, schema) as writer:
        for rows in batches:
            vectors = pyarrow.FixedSizeListArray.from_arrays(rows.reshape(-1), dimension)
            table = pyarrow.table({"id": range(first, first + len(rows)), "v": vectors}, schema)
            writer.write_table(table, row_group_size=5_000)
            first += len(rows)
