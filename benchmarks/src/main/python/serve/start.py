"""The command bin/bench start: the time until a node is ready, and its first searches' cost."""

import argparse
import contextlib
import os
import pathlib
import shutil
import statistics
import sys
import time

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread
from filter_cost import await_rest

from cluster import processes
from serve import layouts, setting
from serve.cases import Case, Turn

PROG = "bin/bench start"
SERVER = kernels.ROOT / "server" / "target"
COLLECTION = "one"
LOADED_ROWS = 100_000
FIRST_SECONDS = 5
PAUSES_SECONDS = (0, 15)
EF = 32
# The start does not depend on the graph's quality.
QUICK_EF_CONSTRUCTION = 16
# The second compiler would take the processors from the node.
CLIENT = ["-XX:TieredStopAtLevel=1", *setting.LOAD]
OPTIONS = ["--set=search.cache=none", processes.USUAL_WARM_UP]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures the time from a node's start until it is ready, and the CPU of its first\n"
        "searches after a restart and after a load. Linux only.",
        "Writes start.md. Takes about 3 minutes, and 2 for each round.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    add("--rounds", type=positive, default=3, metavar="N", help="default 3")
    add("--against", type=pathlib.Path, metavar="PATH", help="an older checkout, which is built")
    options.add_out(add, "start.md goes")
    return made


def searches(client: processes.Client, node: processes.Node) -> Case:
    return Case(layouts.REST, client, "rest", node.rest, COLLECTION, [node], ef=EF)


def warm_turn(case: Case) -> Turn:
    """After the node's own warm-up, which would go on between the turns."""
    await_rest(case.nodes[0])
    case.warm(2)
    return case.turn(FIRST_SECONDS)


def restart(node: processes.Node, launcher: pathlib.Path, data: pathlib.Path) -> float:
    """The seconds until it is ready on a copy of the data."""
    node.kill()
    shutil.rmtree(node.data)
    shutil.copytree(data, node.data)
    os.sync()
    node.launcher = launcher
    start = time.monotonic()
    node.start()
    node.await_ready()
    return time.monotonic() - start


def restarts(
    client: processes.Client, settings: argparse.Namespace
) -> tuple[list[list[float]], list[Turn], Turn]:
    """The seconds of each build's starts; this build's first searches, and its warm ones."""
    launchers = [processes.LAUNCHER]
    if settings.against:
        launchers.insert(0, settings.against / "bin" / "vicinal")
    folder = setting.WORK / "restarted"
    with contextlib.ExitStack() as stack:
        [node] = stack.enter_context(processes.cluster(1, folder, launchers[0], OPTIONS))
        say(f"loading {settings.rows:,} rows")
        client.run("blend", node.flight, COLLECTION, settings.rows, QUICK_EF_CONSTRUCTION)
        await_rest(node)
        assert node.process
        node.process.terminate()
        node.process.wait()
        data = pathlib.Path(shutil.copytree(node.data, folder / "written"))
        stack.callback(shutil.rmtree, data)
        seconds: list[list[float]] = [[] for _ in launchers]
        first = []
        for number in range(settings.rounds):
            say(f"restart {number + 1} of {settings.rounds}")
            for times, launcher in zip(seconds, launchers, strict=True):
                times.append(restart(node, launcher, data))
            first.append(searches(client, node).turn(FIRST_SECONDS))
        return seconds, first, warm_turn(searches(client, node))


def loads(client: processes.Client, rounds: int) -> tuple[dict[int, list[Turn]], Turn]:
    """The first searches of nodes that started empty, by pause; and the warm ones of the last."""
    first: dict[int, list[Turn]] = {pause: [] for pause in PAUSES_SECONDS}
    with contextlib.ExitStack() as stack:
        for pause in PAUSES_SECONDS * rounds:
            stack.close()
            [node] = stack.enter_context(
                processes.cluster(1, setting.WORK / "loaded", options=OPTIONS)
            )
            case = layouts.fill(searches(client, node), 1, 1, LOADED_ROWS)
            time.sleep(pause)
            first[pause].append(case.turn(FIRST_SECONDS))
        return first, warm_turn(case)


def start_table(seconds: list[list[float]]) -> list[str]:
    *others, own = seconds
    rows = [["this build, s", tables.spread(Spread.of(own))]]
    for other in others:
        ratios = [a / b for a, b in zip(own, other, strict=True)]
        rows.append(["the other build, s", tables.spread(Spread.of(other))])
        rows.append(["ratio", tables.spread(Spread.of(ratios))])
    return list(tables.table(["start to ready", "median (least to greatest)"], rows))


def search_rows(first: dict[str, list[Turn]], warm: Turn) -> list[list[str]]:
    def medians(turns: list[Turn]) -> list[str]:
        figures = [(turn.cpu, turn.jit, turn.p50, turn.p99) for turn in turns]
        return [tables.number(statistics.median(each)) for each in zip(*figures, strict=True)]

    def to_warm(turns: list[Turn]) -> str:
        ratios = [(turn.cpu + turn.jit) / (warm.cpu + warm.jit) for turn in turns]
        return str(tables.spread(Spread.of(ratios)))

    rows = [[name, *medians(turns), to_warm(turns)] for name, turns in first.items()]
    return [*rows, ["the same, warm", *medians([warm]), tables.NONE]]


def measure(client: processes.Client, settings: argparse.Namespace) -> list[str]:
    seconds, first, warm = restarts(client, settings)
    rows = search_rows({f"after a restart with {settings.rows:,} rows": first}, warm)
    by_pause, warm = loads(client, settings.rounds)
    load = f"s after a load of {LOADED_ROWS:,} rows"
    rows += search_rows({f"{pause} {load}": turns for pause, turns in by_pause.items()}, warm)
    head = [f"first {FIRST_SECONDS} s", "CPU, µs", "JIT, µs", "p50, µs", "p99, µs", "to warm"]
    return [*start_table(seconds), "", *tables.table(head, rows)]


def main() -> None:
    settings = parser().parse_args()
    if settings.against and not (settings.against / "bin" / "vicinal").is_file():
        raise Refused(f"--against {settings.against}; expected a checkout with bin/vicinal", 2)
    os.environ.setdefault("VICINAL_JAVA_OPTS", setting.NODE_JAVA)
    java = os.environ["BENCH_JAVA"]
    data = setting.vectors(LOADED_ROWS)
    client = processes.Client(java, [*CLIENT, data], setting.WORK / "client.log")
    with contextlib.closing(client):
        lines = measure(client, settings)
    words = f"One node with SIFT vectors in one shard, {tables.rounds(settings.rounds)}."
    facts = [("Archive of classes", "yes" if any(SERVER.glob("classes-*.jsa")) else "no")]
    command = commandline.command(parser(), settings, (*options.PLACES, "against"))
    page.write(settings.out, "start", words, lines, command, facts)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
