"""The node's CPU time for Spark's bulk load, through the node and by reference."""

import pathlib
import statistics
import time
from typing import Any, NamedTuple

import spark_session
from ann import tables
from ann.commandline import say
from scale import data, engines, store

from cluster import processes
from shared_segments import collection, spark

# The catalog of each way. Only the second loads a shared collection.
PLAIN, SHARED = spark.WAYS


class Turn(NamedTuple):
    cpu_seconds: float
    seconds: float


def _load(session: Any, node: processes.Node, way: str, name: str) -> Turn:
    say(f"load of {name}")
    collection.create([node], name, is_shared=way == SHARED)
    engines.await_idle([node])
    before, began = processes.cpu_seconds(node.process), time.perf_counter()
    session.sql(f"INSERT INTO {way}.{name} SELECT id, v, NULL FROM source")
    seconds = time.perf_counter() - began
    engines.await_idle([node])
    return Turn(processes.cpu_seconds(node.process) - before, seconds)


def _rest(node: processes.Node) -> float:
    """The CPU seconds of the merge at rest."""
    before = processes.cpu_seconds(node.process)
    engines.await_idle([node], collection.REST_SECONDS)
    return float(processes.cpu_seconds(node.process) - before)


def _line(what: str, figures: list[float], digits: int) -> list[str]:
    return [what, *(f"{each:.{digits}f}" for each in figures), f"{figures[1] / figures[0]:.2f}"]


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    turns: dict[str, list[Turn]] = {way: [] for way in spark.WAYS}
    rests, equal = [], []
    with (
        processes.cluster(1, folder, options=s3.sharing_options()) as (node,),
        spark.session(node, s3, folder) as session,
    ):
        source = folder / "source.parquet"
        batches = (data.blend(collection.films(), each) for each in range(-(-rows // data.BATCH)))
        spark_session.write_batches(source, batches, data.DIMENSION)
        session.read.parquet(str(source)).createOrReplaceTempView("source")
        expected = session.sql(spark.SCAN.format(table="source")).collect()
        for number in range(spark.ROUNDS):
            for way in spark.WAYS:
                name = f"{way}{number}"
                turns[way].append(_load(session, node, way, name))
                if number == spark.ROUNDS - 1:
                    rests.append(_rest(node))
                    scan = spark.SCAN.format(table=f"{PLAIN}.{name}")
                    equal.append(session.sql(scan).collect() == expected)
                session.sql(f"DROP TABLE {way}.{name} PURGE")
    cpu = [statistics.median(turn.cpu_seconds for turn in each) for each in turns.values()]
    seconds = [statistics.median(turn.seconds for turn in each) for each in turns.values()]
    lines = [
        _line("node's CPU for the load, s", cpu, 2),
        _line("the same in the first turn, s", [each[0].cpu_seconds for each in turns.values()], 2),
        _line("time of the load, s", seconds, 1),
        _line("node's CPU for the merge at rest, s", rests, 1),
        ["count and hash equal the source's", *("yes" if each else "no" for each in equal), ""],
    ]
    return list(tables.table(["", "through the node", "by reference", "ratio"], lines))
