"""The command bin/bench kernels: runs JMH and writes its figures as a table."""

import itertools
import json
import os
import pathlib
import subprocess
import sys

from ann import commandline, options, page
from ann.errors import Refused

ROOT = pathlib.Path(__file__).resolve().parents[4]
WORK = ROOT / "target" / "benchmarks"
PROG = "bin/bench kernels"
BENCHMARKS = r"io\.vicinal\.benchmarks\.(KernelBenchmark|CodeBenchmark|ProductCodeBenchmark)\."
HOT = 0

# As bin/vicinal builds the server.
BUILD = """
set -euo pipefail
me=bin/bench home=$1
source "$home/bin/toolchain.sh"
find_java "a JDK" VICINAL_JAVA
built=$home/benchmarks/target/classpath.txt
if [[ ! -f $built ]] || newer_sources "$built" "$home"/{api,arrow,core,simd,protocol,client,formats,embedding,flink-connector,benchmarks}; then
  echo "$me: building the benchmarks" >&2
  build benchmarks "$home/target/bench-build.log" >&2
  # Maven leaves it alone if it would write the same.
  touch "$built"
fi
"""
ROWS = ["cosine", "dot", "euclidean", "manhattan", "codes of 8 bits", "codes of 4 bits", "codes of 1 bit"]
KERNELS = ["scalar", "simd"]
# Sums of a table's entries, for which there are no other kernels.
PRODUCT = ("product codes", "scalar")
DIMENSIONS = [100, 128, 384, 784, 1536]


def parser():
    made = commandline.Parser(
        PROG,
        "Measures the nanoseconds of a distance, on float32 and on codes, by each kernel at each\n"
        "dimension: to one row that stays in the nearest cache, and to rows in random order that do not\n"
        "fit any cache. Takes about 8 minutes, and 1 GiB of memory.")
    made.add_argument("--small", action="store_true",
                      help="rows of 32 MiB in place of 512, two dimensions: to see whether it works")
    options.add_out(made.add_argument, "kernels.md goes")
    return made


def command(java, classpath, settings, raw):
    """How JMH is started."""
    dimensions = [128, 784] if settings.small else DIMENSIONS
    mebibytes = 32 if settings.small else 512
    return [java, "-cp", classpath, "org.openjdk.jmh.Main", BENCHMARKS, "-rf", "json", "-rff", str(raw),
            "-p", "dimension=" + ",".join(map(str, dimensions)), "-p", f"mebibytes={HOT},{mebibytes}",
            *(["-i", "2", "-wi", "2"] if settings.small else [])]


def classpath():
    """The class path of the benchmarks, which are built where that is due."""
    if subprocess.run(["bash", "-c", BUILD, "bash", str(ROOT)]).returncode != 0:
        raise Refused("there are no benchmarks to run")
    target = ROOT / "benchmarks" / "target"
    return f"{target / 'classes'}:{(target / 'classpath.txt').read_text(encoding='utf-8').strip()}"


def measure(settings, java):
    """Runs JMH, which says on the way what it does; returns its figures."""
    raw = WORK / "kernels.json"
    WORK.mkdir(parents=True, exist_ok=True)
    raw.unlink(missing_ok=True)
    done = subprocess.run(command(java, classpath(), settings, raw))
    if done.returncode != 0:
        raise Refused(f"JMH ended with status {done.returncode}; what it says is above")
    found = figures(json.loads(raw.read_text(encoding="utf-8")))
    if not found:
        raise Refused("JMH measured nothing; what it says is above")
    return found


def figures(lines):
    """Nanoseconds by what was compared, kernels, dimension and MiB, from the lines of JMH's JSON."""
    found = {}
    for line in lines:
        params = line["params"]
        row = (compared(params), params["kernels"].lower()) if "kernels" in params else PRODUCT
        key = (*row, int(params["dimension"]), int(params["mebibytes"]))
        found[key] = line["primaryMetric"]["score"]
    return found


def compared(params):
    """What a benchmark with these parameters compares: one of ROWS."""
    if "metric" in params:
        return params["metric"].lower()
    return f"codes of {params['bits']} bit{'' if params['bits'] == '1' else 's'}"


def table(found):
    """The lines of the table: hot and out of cache in one cell."""
    dimensions = sorted({key[2] for key in found})
    cold = max(key[3] for key in found)
    rows = [["compared", "kernels"] + [f"d = {dimension}" for dimension in dimensions],
            ["---", "---"] + ["--:"] * len(dimensions)]
    for row in [*itertools.product(ROWS, KERNELS), PRODUCT]:
        cells = [" / ".join(_nanoseconds(found.get((*row, dimension, mebibytes)))
                            for mebibytes in (HOT, cold)) for dimension in dimensions]
        rows.append([*row, *cells])
    return ["| " + " | ".join(row) + " |" for row in rows]


def words(found):
    cold = max(key[3] for key in found)
    return f"Nanoseconds of a distance, one thread: to one row in the nearest cache / to rows in random order of {cold} MiB."


def _nanoseconds(value):
    return "–" if value is None else f"{value:.1f}" if value < 100 else f"{value:.0f}"


def main():
    settings = parser().parse_args()
    java = os.environ["BENCH_JAVA"]
    found = measure(settings, java)
    page.write(settings.out, "kernels", words(found), table(found), commandline.command(parser(), settings, options.PLACES))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
