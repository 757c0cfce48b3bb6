"""A shared collection of ten times the nodes' caches, beside a plain one on the same nodes."""

import json
import pathlib
import statistics
import time
from collections.abc import Iterator
from typing import Any

from ann import tables
from ann.commandline import say
from scale import data, engines, store

from cluster import processes
from shared_segments import collection

# The bytes of a row in the files that can be evicted: its vector, and its entry in the index.
ROW_BYTES = 4 * data.DIMENSION + data.DIMENSION // 8 + 20
CACHES = 10
# Of so many batches, one is upserted anew, one is deleted, and one is patched in part.
PERIOD = 20
UPSERTED, DELETED, PATCHED = 0, 1, 2
PATCHES_OF_BATCH = 200
# The numbers of the batches with new vectors begin here.
NEW_BATCHES = 1 << 20
WARM_UP_QUERIES = 600


def _change(node: processes.Node, name: str, batches: int) -> list[float]:
    """The milliseconds that each kind of change takes for a thousand records."""
    path = f"/v1/collections/{name}/records"

    def patch(number: int) -> int:
        ids = collection.ids(number)[:: data.BATCH // PATCHES_OF_BATCH]
        changes = [{"patch": {"id": each, "attributes": {"patched": True}}} for each in ids]
        node.ask(f"{path}/write", {"changes": changes})
        return len(ids)

    def delete(number: int) -> int:
        node.ask(f"{path}/delete", {"ids": list(collection.ids(number))})
        return data.BATCH

    with engines.stream(node, name, collection.batch(0).schema) as write:

        def upsert(number: int) -> int:
            write(collection.batch(number, vectors_of=NEW_BATCHES + number))
            return data.BATCH

        millis = []
        for first, change in ((UPSERTED, upsert), (PATCHED, patch), (DELETED, delete)):
            began = time.perf_counter()
            records = sum(map(change, range(first, batches, PERIOD)))
            millis.append(1e6 * (time.perf_counter() - began) / records)
    return millis


def _final_vectors(batches: int) -> Iterator[Any]:
    """The vectors after the changes. Those of deleted rows are zero, and so near to no query."""
    for number in range(batches):
        kind = number % PERIOD
        vectors = data.blend(collection.films(), number + NEW_BATCHES * (kind == UPSERTED))
        yield vectors * (kind != DELETED)


def _wrong_counts(node: processes.Node, name: str, batches: int) -> int:
    """By how many records the counts of all records and of the patched ones are off."""
    expected = {
        "id >= 0": data.BATCH * (batches - len(range(DELETED, batches, PERIOD))),
        "patched = true": PATCHES_OF_BATCH * len(range(PATCHED, batches, PERIOD)),
    }
    path = f"/v1/collections/{name}/count"
    return sum(
        abs(int(json.loads(node.ask(path, {"filter": condition}))["count"]) - count)
        for condition, count in expected.items()
    )


def _queries() -> Any:
    return data.blend(collection.films(), collection.QUERY_BATCH)


def _search(nodes: list[processes.Node], name: str, queries: Any) -> tuple[list[list[int]], float]:
    """The ids and the median milliseconds of searches with no option, on all nodes in turn."""
    clients = [collection.client(node, name) for node in nodes]
    found, millis = [], []
    for number, query in enumerate(queries):
        began = time.perf_counter()
        found.append(clients[number % len(clients)].search(query, {}))
        millis.append(1000 * (time.perf_counter() - began))
    return found, statistics.median(millis)


def _measure(
    nodes: list[processes.Node], s3: store.Store, name: str, batches: int, truth: Any
) -> dict[str, str]:
    say(name)
    before = [node.shard_bytes() for node in nodes]
    collection.create(nodes, name, is_shared=collection.NAMES[name])
    s3.methods.clear()
    collection.load(nodes, name, batches)
    loaded = s3.methods.copy()
    disk = max(node.shard_bytes() - bytes_ for node, bytes_ in zip(nodes, before, strict=True))
    upserts, patches, deletes = _change(nodes[0], name, batches)
    collection.settle(nodes, name)
    _search(nodes, name, _queries()[data.QUERIES : WARM_UP_QUERIES + data.QUERIES])
    s3.methods.clear()
    found, millis = _search(nodes, name, _queries()[: data.QUERIES])
    reads = s3.methods[b"GET"] / data.QUERIES
    wrong = sum(_wrong_counts(node, name, batches) for node in nodes)
    return {
        "segments on a node's disk after the load, MB": f"{disk / 1e6:,.0f}",
        "PUT and POST requests of the load": f"{loaded[b'PUT'] + loaded[b'POST']:,}",
        "GET requests of the load": f"{loaded[b'GET']:,}",
        "upserts of 1,000 records, ms": f"{upserts:,.0f}",
        "patches of 1,000 records, ms": f"{patches:,.0f}",
        "deletes of 1,000 records, ms": f"{deletes:,.0f}",
        "records that counts miss or add": f"{wrong}",
        "recall@10": f"{data.recall(found, truth):.3f}",
        "median search, ms": f"{millis:.1f}",
        "GET requests of a search": f"{reads:.1f}",
    }


def compare(rows: int, s3: store.Store, folder: pathlib.Path) -> list[str]:
    batches = -(-rows // data.BATCH)
    cache_mib = rows * ROW_BYTES // CACHES >> 20
    truth = data.nearest(_queries()[: data.QUERIES], _final_vectors(batches))
    flags = [*s3.sharing_options(is_distant=True), f"--set=shared.cache-size={cache_mib}MiB"]
    with processes.cluster(3, folder, options=flags) as nodes:
        plain, shared = (_measure(nodes, s3, name, batches, truth) for name in collection.NAMES)
    heads = ["", "plain", f"shared, with a cache of {cache_mib} MiB"]
    return list(tables.table(heads, [[what, plain[what], shared[what]] for what in plain]))
