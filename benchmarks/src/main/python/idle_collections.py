"""The command bin/bench collections: what a node pays for collections that nobody uses."""

import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys
import time
import urllib.error

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused

from cluster import processes

PROG = "bin/bench collections"
FOLDER = kernels.WORK / "collections"
# Until the compilers rest, and the last logs hibernate.
SETTLING_SECONDS = 35
HEADS = ["node", "took, s", "CPU, s", "heap, MiB", "resident, MiB", "threads", "files", "idle CPU"]
RECORD = {"id": 1, "vectors": {"v": [1, 2, 3, 4]}}


@dataclasses.dataclass(frozen=True)
class State:
    """A node at rest, and how long it took to get there."""

    name: str
    seconds: float
    cpu_seconds: float
    heap_bytes: int
    resident_bytes: int
    threads: int
    open_files: int
    idle_share: float

    def cells(self) -> list[str]:
        return [
            self.name,
            f"{self.seconds:.1f}",
            f"{self.cpu_seconds:.1f}",
            f"{self.heap_bytes / tables.MIB:,.0f}",
            f"{self.resident_bytes / tables.MIB:,.0f}",
            f"{self.threads:,}",
            f"{self.open_files:,}",
            f"{self.idle_share:.1%}",
        ]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Creates collections of one record on a node, lets it idle, and restarts it.",
        "Writes collections.md.",
    )
    add = made.add_argument
    add("--collections", type=positive, default=500, metavar="N", help="default 500")
    add("--heap", type=positive, default=512, metavar="MIB", help="of the node; default 512")
    add("--idle", type=positive, default=20, metavar="S", help="seconds of idling; default 20")
    options.add_out(add, "collections.md goes")
    return made


def live_heap(pid: int) -> int:
    """The bytes that a full collection leaves. What they are is written beside the node's log."""
    jcmd = pathlib.Path(os.environ["BENCH_JAVA"]).resolve().with_name("jcmd")
    classes = subprocess.check_output([jcmd, str(pid), "GC.class_histogram"], text=True)
    (FOLDER / "heap.txt").write_text(classes, encoding="utf-8")
    return int(classes.split()[-1])


def at_rest(node: processes.Node, name: str, began: float, cpu_before: float, idle: int) -> State:
    """Measures a node that has just finished what began at that moment."""
    seconds = time.monotonic() - began
    cpu_seconds = processes.cpu_seconds(node.process) - cpu_before
    time.sleep(SETTLING_SECONDS)
    settled = processes.cpu_seconds(node.process)
    time.sleep(idle)
    idle_share = (processes.cpu_seconds(node.process) - settled) / idle
    assert node.process is not None
    home = pathlib.Path(f"/proc/{node.process.pid}")
    resident = re.findall(r"VmRSS:\s*(\d+)", (home / "status").read_text(encoding="utf-8"))
    return State(
        name,
        seconds,
        cpu_seconds,
        live_heap(node.process.pid),
        1024 * int(resident[0]),
        len(os.listdir(home / "task")),
        len(os.listdir(home / "fd")),
        idle_share,
    )


def create(node: processes.Node, count: int) -> None:
    vectors = {"v": {"dimension": 4, "metric": "euclidean"}}
    for number in range(count):
        try:
            node.ask("/v1/collections", {"name": f"c{number}", "vectors": vectors})
            node.ask(f"/v1/collections/c{number}/records", {"records": [RECORD]})
        except urllib.error.HTTPError as e:
            raise Refused(f"collection {number + 1} was refused: {e.read().decode()}") from e


def require_records(node: processes.Node, count: int) -> None:
    for number in range(count):
        answer = node.ask(f"/v1/collections/c{number}/search", {"vector": [0, 0, 0, 0], "k": 2})
        found = [each["id"] for each in json.loads(answer)["results"][0]["neighbors"]]
        if found != [RECORD["id"]]:
            raise Refused(f"collection c{number} has the records {found} after the restart")


def measure(count: int, idle: int) -> list[State]:
    began = time.monotonic()
    with processes.cluster(1, FOLDER) as (node,):
        empty = at_rest(node, "started empty", began, 0, idle)
        say(f"creating {count:,} collections")
        began, cpu_before = time.monotonic(), processes.cpu_seconds(node.process)
        create(node, count)
        created = at_rest(node, f"{count:,} created", began, cpu_before, idle)
        node.kill()
        began = time.monotonic()
        node.start()
        node.await_ready()
        restarted = at_rest(node, "killed and restarted", began, 0, idle)
        require_records(node, count)
    return [empty, created, restarted]


def main() -> None:
    settings = parser().parse_args()
    os.environ["VICINAL_JAVA_OPTS"] = f"-Xmx{settings.heap}m"
    states = measure(settings.collections, settings.idle)
    table = tables.table(HEADS, [state.cells() for state in states])
    words = f"A standalone node with {settings.heap} MiB of heap, one record in each collection."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "collections", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
