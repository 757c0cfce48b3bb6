"""The command bin/bench edge: start, searches and memory of examples/edge."""

import argparse
import http.client
import json
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import kernels
import spark_session
from ann import commandline, environment, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from serve import setting

PROG = "bin/bench edge"
SIFT_ROWS = 100_000
K, QUERIES, RECALL_TARGET = 10, 1000, 0.95
COLUMNS = {
    "first answer, s": ".2f", "p50, ms": ".2f", "p99, ms": ".2f", "recall": ".3f",
    "anonymous, MiB": ".0f", "peak resident, MiB": ".0f",
}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG, "Spark builds index directories, and examples/edge serves them.", "Writes edge.md.")
    add = made.add_argument
    add("--vectors", type=Path, metavar="FILE", help="a .bvecs or .fvecs file; default SIFT")
    add("--rows", type=commandline.numbers, default=[50_000, SIFT_ROWS - QUERIES], metavar="N,...",
        help=f"of each directory; default 50000,{SIFT_ROWS - QUERIES}")
    add("--rounds", type=positive, default=5, metavar="N", help="default 5")
    options.add_out(add, "edge.md goes")
    return made


def build_directories(vectors: Any, sizes: list[int], work: Path) -> None:
    spark_session.write_vectors(work / "vectors.parquet", vectors[: max(sizes)])
    properties = {"vector.v.dimension": vectors.shape[1], "vector.v.metric": "euclidean"}
    properties |= {"shards": 1, "write-tasks": 1, "write-threads": 2, "vector.v.index": "hnsw"}
    with spark_session.session(spark_session.jar(), 1, work, {}) as spark:
        for rows in sizes:
            say(f"Spark indexes {rows:,} rows")
            frame = spark.read.parquet(str(work / "vectors.parquet")).where(f"id < {rows}")
            frame.write.format("vicinal").options(**properties).save(str(work / str(rows)))


def true_neighbors(base: Any, queries: Any) -> list[set[int]]:
    distances = (base * base).sum(axis=1) - 2 * queries @ base.T
    return [set(row.argpartition(K)[:K].tolist()) for row in distances]


def search(connection: http.client.HTTPConnection, query: list[float]) -> tuple[float, set[int]]:
    """Milliseconds, and the ids found."""
    body = json.dumps({"vector": query, "k": K, "recallTarget": RECALL_TARGET}).encode()
    start = time.perf_counter()
    connection.request("POST", "/search", body)
    answer = connection.getresponse().read()
    millis = (time.perf_counter() - start) * 1000
    return millis, {each["id"] for each in json.loads(answer)["results"][0]["neighbors"]}


def measure(directory: Path, queries: Any, truth: list[set[int]]) -> list[float]:
    """The COLUMNS of one new process."""
    start = time.perf_counter()
    command = [str(kernels.ROOT / "examples/edge/serve"), str(directory), "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            if not server.stdout or not (ready := server.stdout.readline()):
                raise Refused("examples/edge/serve did not start; it says why above")
            connection = http.client.HTTPConnection(urlsplit(ready.split()[-1]).netloc)
            search(connection, queries[0].tolist())
            first = time.perf_counter() - start
            millis, found = zip(*(search(connection, q) for q in queries.tolist()), strict=True)
            status = Path(f"/proc/{server.pid}/status").read_text("utf-8")
        finally:
            server.terminate()
    mib = {name: int(kib) / 1024 for name, kib in re.findall(r"(\w+):\s+(\d+) kB", status)}
    recall = statistics.mean(len(a & b) / K for a, b in zip(found, truth, strict=True))
    percentiles = statistics.quantiles(millis, n=100)
    return [first, percentiles[49], percentiles[98], recall, mib["RssAnon"], mib["VmHWM"]]


def table_row(directory: Path, base: Any, queries: Any, rounds: int) -> list[str]:
    truth = true_neighbors(base, queries)
    columns = zip(*(measure(directory, queries, truth) for _ in range(rounds)), strict=True)
    size = sum(file.stat().st_size for file in directory.rglob("[!.]*") if file.is_file())
    cells = [f"{len(base):,} × {base.shape[1]}", f"{size / 2**20:.0f}"]
    for values, form in zip(columns, COLUMNS.values(), strict=True):
        least, median, most = (format(pick(values), form) for pick in (min, statistics.median, max))
        cells.append(median if least == most else f"{median} ({least}–{most})")
    return cells


def read_vectors(settings: argparse.Namespace) -> Any:
    from ann import texmex  # It needs the virtual environment.

    file = settings.vectors or setting.vectors(SIFT_ROWS) / "base.fvecs"
    needed = max(settings.rows) + QUERIES
    if file.suffix not in texmex.COMPONENTS or not file.is_file():
        raise Refused(f"--vectors is {file}; expected a .bvecs or .fvecs file")
    vectors = texmex.read(file)
    if len(vectors) < needed:
        raise Refused(f"{file} has {len(vectors)} vectors; expected {needed}, or fewer --rows")
    return vectors[:needed].astype("f4")


def main() -> None:
    settings = parser().parse_args()
    environment.enter("edge")
    for distribution in ("pyarrow", "pyspark"):
        environment.install(distribution)
    vectors = read_vectors(settings)
    with tempfile.TemporaryDirectory() as work:
        build_directories(vectors, settings.rows, Path(work))
        rows = [
            table_row(Path(work, str(size)), vectors[:size], vectors[-QUERIES:], settings.rounds)
            for size in settings.rows]
    table = tables.table(["vectors", "files, MiB", *COLUMNS], rows)
    words = "One process of [the edge example](../operations/edge.md) serves a directory of Spark."
    command = commandline.command(parser(), settings, {*options.PLACES, "vectors"})
    command += f" --vectors {settings.vectors.name}" if settings.vectors else ""
    page.write(settings.out, "edge", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
