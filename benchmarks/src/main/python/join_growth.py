"""bin/bench join --growth: the CPU time for each row of a self-join, as the rows grow."""

import argparse
import json
import sys
from dataclasses import asdict

import join_data
import kernels
import spark_session
from ann import commandline, machine, page, tables
from join_frames import Joins, Result, median

HEAP_GIB = 4
RECALL_TARGET = 0.95
WARM_UP_ROWS = 100_000
HEADS = ["rows", "seconds", "CPU for each row, µs", "to the first", "recall", "plan"]


def cells(found: list[Result]) -> list[list[str]]:
    each = [1e6 * (one.cpu_seconds or 0) / one.rows for one in found]
    return [
        [
            f"{one.rows:,}",
            f"{one.seconds:,.0f}",
            f"{micros:,.0f}",
            f"{micros / each[0]:.2f}",
            f"{one.recall:.3f}",
            one.note,
        ]
        for one, micros in zip(found, each, strict=True)
    ]


def main(settings: argparse.Namespace, connector: str, command: str) -> None:
    folder = kernels.WORK / "join"
    folder.mkdir(parents=True, exist_ok=True)
    embeddings = join_data.vectors(str(settings.growth), sys.maxsize, settings.dimension)
    tasks, rounds = machine.processors(), settings.rounds or 1
    conf = {"spark.sql.shuffle.partitions": str(2 * tasks)}
    found = []
    with spark_session.session(connector, tasks, folder, conf, f"{HEAP_GIB}g") as spark:
        for rows in [WARM_UP_ROWS, *settings.rows]:
            joins = Joins(spark, join_data.Blends(embeddings, rows), folder)
            results = []
            for _ in range(rounds):
                spark._jvm.System.gc()  # Spark then deletes the shuffles of the last join.
                results.append(joins.run(RECALL_TARGET, kill=False))
                commandline.say(str(results[-1]))
            found.append(median(results))
    (folder / "queries.parquet").unlink()
    words = f"k = {join_data.K}, {HEAP_GIB} GiB of heap, {tables.rounds(rounds)}."
    page.write(settings.out, "join-growth", words, tables.table(HEADS, cells(found[1:])), command)
    if settings.json:
        print(json.dumps([asdict(one) for one in found[1:]]))
