"""Sets the servers up, measures them in turns, and writes serve.md."""

import argparse
import contextlib
import os
import pathlib
import subprocess
import sys

from ann import commandline, environment, options, page
from ann.commandline import positive, say
from ann.errors import Refused

from cluster import processes
from serve import builds, calls, layouts, peers, report
from serve.cases import RECALL, Case, Turn
from serve.setting import LOAD, NODE_JAVA, WORK, vectors

PROG = "bin/bench serve"
CONNECTIONS = (1, 8, 64)
OPEN_RATE = 1000
PROFILE_SECONDS = 5
# These change no figure.
UNSAID = {"out", "against"}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        f"Measures the server's CPU for a search at recall {RECALL}: over REST and Flight, in\n"
        "batches, shards and a cluster, and beside Redis and pgvector. Linux only.",
        "Writes serve.md. Takes about 12 minutes; installs the peers with micromamba.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=100_000, metavar="N", help="default 100000")
    add("--rounds", type=positive, default=5, metavar="N", help="default 5")
    add("--millis", type=positive, default=1000, metavar="N", help="of a turn; default 1000")
    add("--no-peers", action="store_true", help="leave Redis and pgvector out")
    add("--profile", action="store_true", help="record each search with Java Flight Recorder")
    add("--calls", action="store_true", help="only Python's search and a remote shard: calls.md")
    add("--against", type=pathlib.Path, metavar="PATH", help="compare with this built checkout")
    options.add_out(add, "serve.md goes")
    return made


def start_client(data: pathlib.Path) -> processes.Client:
    return processes.Client(os.environ["BENCH_JAVA"], [*LOAD, data], WORK / "client.log")


def set_up(settings: argparse.Namespace, stack: contextlib.ExitStack) -> list[Case]:
    data = vectors(settings.rows)
    client = start_client(data)
    stack.callback(client.close)
    cases = [Case(layouts.INDEX, client, "index", 0, "none", others=[client.process.pid])]
    for start in () if settings.no_peers else (peers.redis, peers.postgres):
        peer = stack.enter_context(start(peers.install(WORK / "peers"), data / "base.fvecs"))
        cases.append(Case(peer.name, client, peer.way, peer.port, peers.TABLE, others=[peer.pid]))
    [node] = stack.enter_context(processes.cluster(1, WORK / "one", options=layouts.OPTIONS))
    cases += layouts.standalone(client, node, settings.rows)
    nodes = stack.enter_context(processes.cluster(4, WORK / "four", options=layouts.OPTIONS))
    return cases + layouts.clustered(client, nodes, settings.rows)


def prepare(cases: list[Case], seconds: float) -> None:
    for case in cases:
        if case.name not in (layouts.NEAR, layouts.FAR):
            case.tune()
        case.warm(2 * seconds)


def under_load(cases: list[Case], seconds: float) -> list[tuple[str, Turn]]:
    turns = []
    for case in cases:
        case.turn(2 * seconds, max(CONNECTIONS))
        turns += [(f"{case.name}, {n} at a time", case.turn(seconds, n)) for n in CONNECTIONS]
        turns.append((f"{case.name}, open loop", case.turn(2 * seconds, 8, OPEN_RATE)))
    return turns


def profile(case: Case) -> None:
    [process] = [node.process for node in case.nodes if node.process]
    jcmd = [str(pathlib.Path(os.environ["BENCH_JAVA"]).with_name("jcmd")), str(process.pid)]
    subprocess.run([*jcmd, "JFR.start", "name=serve", "settings=profile"], check=True)
    case.turn(PROFILE_SECONDS)
    file = WORK / f"{case.way}-{case.collection}.jfr"
    subprocess.run([*jcmd, "JFR.stop", "name=serve", f"filename={file}"], check=True)


def measure(cases: list[Case], settings: argparse.Namespace) -> list[str]:
    seconds = settings.millis / 1000
    for number in range(settings.rounds):
        say(f"round {number + 1} of {settings.rounds}")
        for case in cases:
            case.turns.append(case.turn(seconds))
    others = [case for case in cases if case.collection == peers.TABLE]
    rest, java = (case for case in cases if case.name in (layouts.REST, layouts.JAVA))
    lines = [*report.costs(cases), "", *report.ratios(cases, [case.name for case in others])]
    say("\n".join(lines))
    lines += ["", *report.loads(under_load([rest, java, *others], seconds))]
    for case in cases:
        if settings.profile and len(case.nodes) == 1:
            profile(case)
    return lines


def write(lines: list[str], settings: argparse.Namespace) -> None:
    words = f"The server's cost of one query: {settings.rows:,} SIFT vectors, k = 10, no cache."
    command = commandline.command(parser(), settings, UNSAID)
    page.write(settings.out, "serve", words, lines, command)


def measure_calls(settings: argparse.Namespace) -> None:
    environment.enter("serve")
    environment.install("pyarrow")
    data = vectors(settings.rows)
    client = start_client(data)
    with contextlib.closing(client):
        lines = calls.measure(client, data, WORK, settings)
    words = "The nodes' cost of one search from Python, and of one on another node."
    command = commandline.command(parser(), settings, UNSAID)
    page.write(settings.out, "calls", words, lines, command)


def compare_builds(settings: argparse.Namespace) -> None:
    data = vectors(settings.rows)
    client = start_client(data)
    with contextlib.closing(client):
        lines = builds.measure(client, WORK, settings)
    words = f"Two builds on three nodes each: {settings.rows:,} SIFT vectors, k = 10, no cache."
    command = commandline.command(parser(), settings, UNSAID)
    page.write(settings.out, "builds", words, lines, command)


def main() -> None:
    settings = parser().parse_args()
    other = settings.against
    if other and not (other / "bin" / "vicinal").is_file():
        raise Refused(f"--against {other}; expected a checkout with bin/vicinal", 2)
    os.environ.setdefault("VICINAL_JAVA_OPTS", NODE_JAVA)
    if settings.calls:
        measure_calls(settings)
        return
    if other:
        compare_builds(settings)
        return
    with contextlib.ExitStack() as stack:
        cases = set_up(settings, stack)
        prepare(cases, settings.millis / 1000)
        write(measure(cases, settings), settings)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
