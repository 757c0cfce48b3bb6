"""What the calls of a single search cost: one to another node, and one from Python."""

import argparse
import contextlib
import dataclasses
import pathlib
import statistics
import sys
from collections.abc import Mapping, Sequence

import kernels
from ann import tables
from ann.commandline import say
from ann.results import Spread
from filter_cost import await_rest

from cluster import processes
from serve import layouts, report
from serve.cases import Case

PYTHON = "Python client"
PACED = f"{layouts.REST}, at the rate of the {PYTHON}"
# The measured searches warm the nodes up; older builds know the option too.
OPTIONS = [*layouts.OPTIONS, "--set=search.warm-up=0s"]


def measure(
    client: processes.Client, data: pathlib.Path, work: pathlib.Path, settings: argparse.Namespace
) -> list[str]:
    seconds = settings.millis / 1000
    with processes.cluster(1, work / "one", options=OPTIONS) as (node,):
        clients = from_python(client, node, data, settings.rows)
        take_turns(clients, settings.rounds, seconds)
    roots = {"this build": kernels.ROOT, "the other": settings.against}
    with contextlib.ExitStack() as stack:
        builds: dict[str, list[Case]] = {}
        for name, root in roots.items():
            if root:
                folder, launcher = work / f"four-{len(builds)}", root / "bin" / "vicinal"
                nodes = stack.enter_context(processes.cluster(4, folder, launcher, OPTIONS))
                builds[name] = layouts.near_and_far(client, nodes)
                for case in builds[name]:
                    case.name += f", {name}"
        take_turns([case for pair in builds.values() for case in pair], settings.rounds, seconds)
    return lines(clients, builds)


def from_python(
    client: processes.Client, node: processes.Node, data: pathlib.Path, rows: int
) -> list[Case]:
    sys.path.append(str(kernels.ROOT / "python" / "src"))
    from serve.python_load import PythonLoad  # It needs the virtual environment.

    rest = layouts.fill(Case(layouts.REST, client, "rest", node.rest, "one", [node]), 1, 1, rows)
    await_rest(node)
    cases = [rest, Case(PYTHON, PythonLoad(data), "python", node.flight, "one", [node])]
    for case in cases:
        case.tune()
    # A node that idles between two searches pays more for each, whatever the protocol.
    return [*cases, dataclasses.replace(rest, name=PACED, turns=[], pacer=cases[1])]


def take_turns(cases: Sequence[Case], rounds: int, seconds: float) -> None:
    for case in cases:
        case.warm(2 * seconds)
    for number in range(rounds):
        say(f"round {number + 1} of {rounds}")
        for case in cases:
            rate = round(case.pacer.turns[-1].rate) if case.pacer else 0
            case.turns.append(case.turn(seconds, rate=rate))


def lines(clients: Sequence[Case], builds: Mapping[str, Sequence[Case]]) -> list[str]:
    """Each build has the case on the node asked, then that on another node."""
    rest, python, paced = ([turn.cpu for turn in case.turns] for case in clients)
    added = {
        name: [b.cpu - a.cpu for a, b in zip(near.turns, far.turns, strict=True)]
        for name, (near, far) in builds.items()
    }
    figures = [[f"{PYTHON} / {layouts.REST}", _ratio(python, rest)]]
    figures.append([f"{PYTHON} / {PACED}", _ratio(python, paced)])
    for name, micros in added.items():
        figures.append(
            [f"a remote shard adds, {name}, µs", tables.number(statistics.median(micros))]
        )
    if len(added) == 2:
        figures.append([f"a remote shard adds, {' / '.join(added)}", _ratio(*added.values())])
    cases = [*clients, *(case for pair in builds.values() for case in pair)]
    return [*report.costs(cases), "", *tables.table(["CPU of", "median of the rounds"], figures)]


def _ratio(one: Sequence[float], other: Sequence[float]) -> str:
    return str(tables.spread(Spread.of([a / b for a, b in zip(one, other, strict=True)])))
