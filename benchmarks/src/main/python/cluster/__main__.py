"""Measures, and writes the figures and those of the scaling model."""

import contextlib
import json
import os
import subprocess
import sys

import kernels
from ann import commandline, options, page
from ann.errors import Refused
from cluster import measurements, model, processes, report

PROG = "bin/bench cluster"


def parser():
    made = commandline.Parser(
        PROG,
        "Measures searches and ingest on 1, 3 and 5 processes, latencies while one of three is killed, a\n"
        "restart and the move of a shard. Takes about 6 minutes and 6 GiB of memory; Linux only.",
        "Writes cluster.md, scaling.md, and all figures to target/benchmarks/cluster.json.")
    made.add_argument("--small", action="store_true", help="few rows and no warm-up, to see whether it works")
    options.add_out(made.add_argument, "both go")
    return made


def main():
    settings = parser().parse_args()
    if sys.platform != "linux":
        raise Refused(f"this is {sys.platform}; expected Linux, whose counters of processor and network are read")
    java = os.environ["BENCH_JAVA"]
    sizes = measurements.SMALL if settings.small else measurements.FULL
    large = model.large_scale(page.MANUAL)
    folder = kernels.WORK / "cluster"
    folder.mkdir(parents=True, exist_ok=True)
    # Builds the server where there is none, and says if it is older than its sources.
    if subprocess.run([processes.LAUNCHER, "--version"], stdout=subprocess.DEVNULL).returncode != 0:
        raise Refused("there is no server to run")
    arguments = [*processes.CLUSTER_LOAD, measurements.DIMENSION]
    with contextlib.closing(processes.Client(java, arguments, folder / "client.log")) as client:
        found = measurements.measure(client, sizes, folder)
    (kernels.WORK / "cluster.json").write_text(json.dumps(found, indent=1), encoding="utf-8")

    words = (f"{sizes.rows:,} vectors of {measurements.DIMENSION} float32 components in {measurements.SHARDS} shards, "
             "k = 10, one run. All processes and their client share\nthe processors and the disk of one machine: more "
             "of them show what replication and fan-out cost, not what more machines gain.")
    facts = [("Other programs", f"at most {report.foreign_share(found):.0%} of the processor time that was used")]
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "cluster", words, report.lines(found), command, facts)
    page.put(settings.out, "scaling", model.lines(model.constants(found, large)))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
