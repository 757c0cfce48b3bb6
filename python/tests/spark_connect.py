"""A Spark Connect server in a process of its own, whose workers import this checkout's client."""

import os
import re
import subprocess
import sys
import threading
from contextlib import contextmanager
from pathlib import Path

from client_node import QUICK_JVM, ROOT

SETTINGS = {
    "spark.connect.grpc.binding.address": "127.0.0.1",
    "spark.connect.grpc.binding.port": "0",
    "spark.driver.host": "127.0.0.1",
    "spark.ui.enabled": "false",
    "spark.sql.shuffle.partitions": "2",
    "spark.sql.session.timeZone": "Asia/Kolkata",
    "spark.sql.execution.arrow.maxRecordsPerBatch": "16",
    "spark.sql.python.filterPushdown.enabled": "true",
    "spark.sql.timeType.enabled": "true",
    "spark.python.authenticate.socketTimeout": "300s",
}


@contextmanager
def session(folder, *arguments):
    """Runs two tasks at once, and attempts each twice."""
    import pyspark
    from pyspark.sql.connect.session import SparkSession

    home = Path(pyspark.__file__).parent
    command = [
        *(home / "bin/spark-submit", "--master", "local[2,2]", *arguments),
        *(word for pair in SETTINGS.items() for word in ("--conf", "=".join(pair))),
        *("--class", "org.apache.spark.sql.connect.service.SparkConnectServer", "spark-internal"),
    ]
    environment = {
        **os.environ,
        "SPARK_HOME": str(home),
        "SPARK_LOCAL_IP": "127.0.0.1",
        "SPARK_LOCAL_DIRS": str(folder),
        "SPARK_SUBMIT_OPTS": QUICK_JVM,
        "PYSPARK_PYTHON": sys.executable,
        "PYTHONPATH": str(ROOT / "python/src"),
    }
    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "errors": "replace"}
    with subprocess.Popen(command, cwd=folder, env=environment, **output) as server:
        try:
            spark = SparkSession(f"sc://127.0.0.1:{_port(server, folder / 'log')}")
            try:
                yield spark
            finally:
                spark.stop()
        finally:
            server.kill()


def _port(server, log):
    """Waits for the server, and goes on copying its output to the log."""
    ports, is_decided = [], threading.Event()

    def copy():
        with open(log, "w", encoding="utf-8", buffering=1) as file:
            for line in server.stdout:
                file.write(line)
                if started := re.search(r"Spark Connect server started at: \S*:(\d+)", line):
                    ports.append(int(started[1]))
                    is_decided.set()
        is_decided.set()

    threading.Thread(target=copy, daemon=True).start()
    is_decided.wait(600)
    assert ports, log.read_text("utf-8")
    return ports[0]


def read(spark, node, collection, **options):
    return spark.read.format("vicinal").options(uri=node.uri, collection=collection, **options)


def write(frame, node, collection, mode="append", format="vicinal", **options):
    writer = frame.write.format(format).mode(mode)
    writer.options(uri=node.uri, collection=collection, **options).save()
