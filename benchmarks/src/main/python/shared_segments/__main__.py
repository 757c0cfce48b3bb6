"""Reads the options, starts MinIO, and writes the page of the results."""

import argparse
import os
import sys

import kernels
from ann import commandline, environment, options, page
from ann.commandline import positive

from cluster import processes

PROG = "bin/bench shared"
WORK = kernels.WORK / "shared"
TRIALS = ("serving", "eviction", "copies", "spark", "bulk", "versions")


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Streams rows into an inverted file on one node, on three replicas, and on three replicas\n"
        "that share their segments through MinIO. Linux only.",
        "Writes shared.md, or a page such as shared-serving.md. Takes up to twenty minutes.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=600_000, metavar="N", help="default 600000")
    options.add_out(add, "the page goes")
    add = made.add_mutually_exclusive_group().add_argument
    add("--serving", action="store_true", help="time small writes and searches instead")
    add("--eviction", action="store_true", help="change and search ten times the caches instead")
    add("--copies", action="store_true", help="time clones and new replicas at two sizes instead")
    add("--spark", action="store_true", help="have Spark scan and join the store instead")
    add("--bulk", action="store_true", help="have Spark load by reference instead")
    add("--versions", action="store_true", help="count the requests of versions instead")
    return made


def measure(settings: argparse.Namespace) -> tuple[str, list[str]]:
    """The first words of the page, and its table."""
    from scale import data, store

    from shared_segments import bulk, copies, eviction, load, serving, spark, versions

    with store.running(WORK / "store") as s3:
        s3.create_bucket()
        if settings.serving:
            lines = serving.compare(s3, WORK / "nodes")
        elif settings.spark or settings.bulk:
            environment.install("pyspark")
            lines = (spark if settings.spark else bulk).compare(settings.rows, s3, WORK / "nodes")
        elif settings.versions:
            lines = versions.compare(settings.rows, s3, WORK / "nodes")
        else:
            trial = eviction if settings.eviction else copies if settings.copies else load
            lines = trial.compare(settings.rows, s3, WORK / "nodes")
    rows = "Rows" if settings.serving or settings.copies else f"{settings.rows:,} rows"
    return f"{rows} of {data.DIMENSION} components. Each node has 2 GiB of heap.", lines


def main() -> None:
    settings = parser().parse_args()
    environment.enter("shared_segments")
    for distribution in ("pyarrow", "lancedb"):
        environment.install(distribution)
    os.environ["VICINAL_JAVA_OPTS"] = f"{processes.JAVA_OPTIONS} -Xmx2g"
    words, lines = measure(settings)
    command = commandline.command(parser(), settings, options.PLACES)
    trials = [each for each in TRIALS if getattr(settings, each)]
    name = "-".join(["shared", *trials])
    page.write(settings.out, name, words, lines, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
