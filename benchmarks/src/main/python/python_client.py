"""The command bin/bench python: the package vicinal beside raw pyarrow Flight."""

import statistics
import sys
import time
from collections.abc import Callable

import kernels
from ann import commandline, environment, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread

from cluster import processes

PROG = "bin/bench python"
HEADS = ["call", "raw, rows/s", "vicinal, rows/s", "ratio", "raw, µs", "vicinal, µs"]
WARM_UP_ROUNDS = 2


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Upserts and searches on one node, through the package vicinal and through raw pyarrow.",
        "Writes python.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=50_000, metavar="N", help="of an upsert; default 50000")
    add("--queries", type=positive, default=5000, metavar="N", help="of a search; default 5000")
    add("--rounds", type=positive, default=40, metavar="N", help="default 40")
    options.add_out(add, "python.md goes")
    return made


def compare(
    calls: list[Callable[[], int]], prepare: Callable[[], object], rows: int, rounds: int
) -> list[str]:
    """The raw call and the package's take turns to go first. Each returns the rows that it did."""
    rates: list[list[float]] = [[], []]
    micros: list[list[float]] = [[], []]
    for number in range(-WARM_UP_ROUNDS, rounds):
        for side in (number % 2, 1 - number % 2):
            prepare()
            start, cpu = time.perf_counter(), time.process_time()
            if (done := calls[side]()) != rows:
                raise Refused(f"a call did {done} rows; expected {rows}")
            if number >= 0:
                rates[side].append(rows / (time.perf_counter() - start))
                micros[side].append((time.process_time() - cpu) / rows * 1e6)
    return [
        *(f"{statistics.median(each):,.0f}" for each in rates),
        tables.spread(Spread.of([ours / raw for raw, ours in zip(*rates, strict=True)])),
        *(f"{statistics.median(each):.2f}" for each in micros),
    ]


def main() -> None:
    settings = parser().parse_args()
    environment.enter("python_client")
    for distribution in ("pyarrow", "pandas"):
        environment.install(distribution)
    sys.path.append(str(kernels.ROOT / "python" / "src"))
    import python_calls  # It needs the virtual environment.

    rows = []
    uncached = ["--set=search.cache=none", "--set=search.warm-up=0s"]
    with processes.cluster(1, kernels.WORK / "python", options=uncached) as (node,):
        for case in python_calls.cases(node.flight, settings.rows, settings.queries):
            say(case.title)
            figures = compare([case.raw, case.package], case.prepare, case.rows, settings.rounds)
            rows.append([case.title, *figures])
    table = tables.table(HEADS, rows)
    words = "Rows or queries a second, and the client's CPU for each, beside raw pyarrow Flight."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "python", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
