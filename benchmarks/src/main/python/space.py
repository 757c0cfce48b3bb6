"""The command bin/bench space: whether a node gives back the space of dead rows by itself."""

import dataclasses
import random
import sys
import time
from collections.abc import Callable

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say

from cluster import processes

PROG = "bin/bench space"
DIMENSION = 128
# Components that vary freely, as few as in real vectors; the others repeat them.
FREE = 16
BATCH = 1000
UPSERTS = 40
RECORDS = "/v1/collections/points/records"


@dataclasses.dataclass(frozen=True)
class Space:
    """The bytes that a node has for its one collection."""

    memory: float
    disk: int

    def beside(self, fresh: Space) -> list[str]:
        return [
            f"{used / tables.MIB:,.1f} ({used / least:.2f})"
            for used, least in ((self.memory, fresh.memory), (self.disk, fresh.disk))
        ]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Deletes or replaces most rows of a collection, and waits without a flush.",
        "Writes space.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=10_000, metavar="N", help="that stay; default 10000")
    add("--idle", type=positive, default=60, metavar="S", help="seconds of waiting; default 60")
    options.add_out(add, "space.md goes")
    return made


def upsert(node: processes.Node, rows: int, times: int = 1) -> None:
    numbers = random.Random(rows)
    for _ in range(times):
        for first in range(0, rows, BATCH):
            records = [
                {"id": row, "vectors": {"v": list(numbers.randbytes(FREE)) * (DIMENSION // FREE)}}
                for row in range(first, min(rows, first + BATCH))
            ]
            node.ask(RECORDS, {"records": records})


def thin_out(node: processes.Node, rows: int) -> None:
    upsert(node, 10 * rows)
    for first in range(rows, 10 * rows, BATCH):
        node.ask(f"{RECORDS}/delete", {"ids": list(range(first, min(10 * rows, first + BATCH)))})


def measure(name: str, write: Callable[[processes.Node], None], idle: int) -> Space:
    say(name)
    with processes.cluster(1, kernels.WORK / "space") as (node,):
        vectors = {"v": {"dimension": DIMENSION, "metric": "euclidean"}}
        node.ask("/v1/collections", {"name": "points", "vectors": vectors})
        write(node)
        time.sleep(idle)
        disk = sum(file.stat().st_size for file in node.data.rglob("*") if file.is_file())
        return Space(node.metric("vicinal_memory_bytes"), disk)


def main() -> None:
    settings = parser().parse_args()
    rows: int = settings.rows
    histories: dict[str, Callable[[processes.Node], None]] = {
        "a fresh load": lambda node: upsert(node, rows),
        "ten times the rows, 90 % deleted": lambda node: thin_out(node, rows),
        f"every id upserted {UPSERTS} times": lambda node: upsert(node, rows, UPSERTS),
    }
    spaces = {name: measure(name, write, settings.idle) for name, write in histories.items()}
    fresh = spaces["a fresh load"]
    heads = ["history", "memory, MiB (over fresh)", "data directory, MiB (over fresh)"]
    table = tables.table(heads, [[name, *space.beside(fresh)] for name, space in spaces.items()])
    words = f"{rows:,} live vectors of {DIMENSION}, {settings.idle} s after the last write."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "space", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
