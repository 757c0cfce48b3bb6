"""The command bin/bench backfill: what a backfill costs the processor and the searches."""

import json
import os
import subprocess
import sys
import tempfile

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused

PROG = "bin/bench backfill"
SOURCE = kernels.ROOT / "benchmarks" / "src" / "main" / "node" / "BackfillMeasurement.java"
HEADS = ["load, CPU s", "backfill, CPU s", "ratio", "searches/s before", "during", "ratio"]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Loads a vector field, and backfills a second one at the default pace while one thread\n"
        "searches the first. The time of the model and of the searches is not counted.",
        "Prints a table, and writes backfill.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--heap", type=positive, default=8, metavar="GIB", help="default 8")
    options.add_out(add, "backfill.md goes")
    return made


def output_of(command: list[str]) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise Refused(f"{command[0]} ended with status {done.returncode}; its errors are above")
    return done.stdout


def measure(rows: int, dimension: int, heap: int) -> list[str]:
    # The launcher builds the server where that is due.
    output_of([str(kernels.ROOT / "bin" / "vicinal"), "--version"])
    jars = kernels.ROOT / "server" / "target"
    java = [
        os.environ["BENCH_JAVA"],
        f"-Xmx{heap}g",
        "--add-opens=java.base/java.nio=ALL-UNNAMED",
        "--add-modules=jdk.incubator.vector",
        "-Dio.netty.noUnsafe=false",
        "-cp",
        f"{jars}/*:{jars}/lib/*",
    ]
    say(f"loading and backfilling {rows:,} rows")
    kernels.WORK.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="backfill", dir=kernels.WORK) as folder:
        lines = output_of([*java, str(SOURCE), folder, str(rows), str(dimension)]).splitlines()
    (found,) = (json.loads(line) for line in lines if line.startswith('{"load_cpu"'))
    say(f"the backfill took {found['seconds']:.0f} s")
    return [
        *compared(found["load_cpu"], found["backfill_cpu"]),
        *compared(found["before"], found["during"]),
    ]


def compared(base: float, other: float) -> list[str]:
    return [f"{base:,.1f}", f"{other:,.1f}", f"{other / base:.2f}"]


def main() -> None:
    settings = parser().parse_args()
    table = tables.table(HEADS, [measure(settings.rows, settings.dimension, settings.heap)])
    words = f"One run on {settings.rows:,} synthetic vectors of {settings.dimension} components."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "backfill", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
