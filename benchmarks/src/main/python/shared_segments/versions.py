"""The requests that the versions of a shared collection cause, with and without writes."""

import pathlib
import time

from ann import tables
from ann.commandline import say
from scale import data, store

from cluster import processes
from shared_segments import collection

NAME = "blends"
INTERVAL_SECONDS = 4
INTERVALS = 20
# As with the defaults, the store keeps five former versions.
TIMES = (
    f"--set=shared.version-interval={INTERVAL_SECONDS}s",
    f"--set=shared.version-retention={5 * INTERVAL_SECONDS}s",
)
METHODS = {"PUT and POST": (b"PUT", b"POST"), "GET and LIST": (b"GET",), "DELETE": (b"DELETE",)}


def _latest(s3: store.Store) -> int:
    folder = s3.folder / "objects" / store.BUCKET / "shared" / "versions" / NAME
    return max(int(each.name.split("-")[1]) for each in folder.glob("manifest-*"))


def _line(what: str, s3: store.Store, count: int) -> list[str]:
    totals = (sum(s3.methods[each] for each in methods) for methods in METHODS.values())
    return [what, *(f"{total / count:.0f}" for total in totals)]


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    batches = -(-rows // data.BATCH)
    flags = [*s3.sharing_options(is_distant=True), *TIMES]
    with processes.cluster(3, folder, options=flags) as nodes:
        collection.create(nodes, NAME, is_shared=True)
        collection.load(nodes, NAME, batches)
        say("without writes")
        s3.methods.clear()
        time.sleep(INTERVALS * INTERVAL_SECONDS)
        lines = [_line("an interval without writes", s3, INTERVALS)]
        say("with writes")
        s3.methods.clear()
        first = _latest(s3)
        for number in range(INTERVALS):
            collection.upsert(nodes[0], NAME, number % batches)
            time.sleep(INTERVAL_SECONDS)
        lines.append(_line(f"a version with {data.BATCH:,} upserts", s3, _latest(s3) - first))
    return list(tables.table(["requests of all nodes for", *METHODS], lines))
