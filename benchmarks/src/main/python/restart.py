"""The command bin/bench restart: how long a database takes from its start to its first answer."""

import json
import os
import shutil
import sys

import kernels
import log
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.results import Spread

PROG = "bin/bench restart"
MAIN = "io.vicinal.benchmarks.RestartMeasurement"


def parser():
    made = commandline.Parser(
        PROG,
        "Fills an embedded database, and then opens it again and again, each time in a new process, until\n"
        "the first search is answered. Filling a million rows takes minutes, and 2 GiB below target/.",
        "Writes restart.md, and the lines of all runs to target/benchmarks/restart.jsonl.")
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--rounds", type=positive, default=5, metavar="N", help="starts; default 5")
    options.add_out(add, "restart.md goes")
    return made


def table(lines):
    return tables.table(
        ["rows", "segments", "from the start of the process, s", "from the opening, s"],
        [[f"{lines[0]['rows']:,}", str(lines[0]["segments"]),
          *(tables.spread(Spread.of([line[key] for line in lines])) for key in ("start_seconds", "open_seconds"))]])


def main():
    settings = parser().parse_args()
    java = os.environ["BENCH_JAVA"]
    folder = kernels.WORK / "restart"
    shutil.rmtree(folder, ignore_errors=True)
    kernels.WORK.mkdir(parents=True, exist_ok=True)
    say(f"filling a database with {settings.rows:,} rows")
    try:
        log.run(java, MAIN, [folder, settings.dimension, settings.rows])
        lines = [line for _ in range(settings.rounds) for line in log.run(java, MAIN, [folder, settings.dimension])]
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    (kernels.WORK / "restart.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    words = f"Vectors of {settings.dimension} float32 components, closed in order, their files in the page cache."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "restart", words, table(lines), command, [("Starts", settings.rounds)])


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
