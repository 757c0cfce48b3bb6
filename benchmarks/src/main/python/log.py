"""The command bin/bench log: the write-ahead log beside a plain file that gets the same bytes."""

import collections
import json
import os
import shutil
import subprocess
import sys

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive
from ann.errors import Refused
from ann.results import Spread

PROG = "bin/bench log"
MAIN = "io.vicinal.benchmarks.LogMeasurement"
MIB = 1 << 20


def parser():
    made = commandline.Parser(
        PROG,
        "Measures appending to the write-ahead log, and waiting until a record is on the disk, beside a\n"
        "plain file that is written and synced. The two take turns on the disk that has target/.",
        "Writes log.md, and the lines of all runs to target/benchmarks/log.jsonl.")
    add = made.add_argument
    add("--rounds", type=positive, default=11, metavar="N", help="pairs of turns; default 11")
    add("--commits", type=positive, default=500, metavar="N", help="commits of a writer and turn; default 500")
    add("--mib", type=positive, default=256, metavar="N", help="MiB appended in a turn; default 256")
    options.add_out(add, "log.md goes")
    return made


def run(java, main, arguments):
    """Runs a measurement in Java; returns its lines."""
    command = [java, "--add-opens=java.base/java.nio=ALL-UNNAMED", "-Dio.netty.noUnsafe=false",
               "--add-modules=jdk.incubator.vector", "-cp", kernels.classpath(), main, *map(str, arguments)]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise Refused(f"the measurement failed: {done.stderr.strip().splitlines()[-1:]}")
    # What is logged goes to the same stream.
    return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]


def table(lines):
    """The median of each measurement, with the ratios of the same round."""
    groups = collections.defaultdict(list)
    for line in lines:
        groups[line["what"], line["record_bytes"], line["writers"]].append(line)
    return tables.table(
        ["what", "bytes a record", "writers", "log, µs", "plain file, µs", "ratio"],
        [[what, f"{size:,}", str(writers), _median(group, "log_ns"), _median(group, "plain_ns"),
          tables.spread(Spread.of([line["log_ns"] / line["plain_ns"] for line in group]))]
         for (what, size, writers), group in groups.items()])


def _median(group, key):
    return f"{Spread.of([line[key] for line in group]).median / 1000:,.0f}"


def main():
    settings = parser().parse_args()
    java = os.environ["BENCH_JAVA"]
    folder = kernels.WORK / "log"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    try:
        lines = run(java, MAIN, [folder, settings.rounds, settings.commits, settings.mib * MIB])
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    (kernels.WORK / "log.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    words = f"Appends are of {settings.mib} MiB with one sync at the end, commits of one record each, which its writer waits for: the time a record."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "log", words, table(lines), command, [("Rounds", settings.rounds)])


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
