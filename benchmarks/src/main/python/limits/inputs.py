"""The collections of the trial, and the requests that it makes."""

import contextlib
import dataclasses
import functools
import gzip
import json
import time
from collections.abc import Callable, Iterator

import numpy as np
import pyarrow as pa
from ann.errors import Refused
from pyarrow import flight

from limits.clients import SERVED, Clients, flight_outcome

MIB = 1 << 20
# Just below the limits of a body and a message, and of a filter.
BODY = 64 * MIB - 1024
FILTER = MIB - 32
POINTS = 100_000
WIDE = 200
DIMENSION = 768
HOLD_SECONDS = 2


@dataclasses.dataclass(frozen=True)
class Input:
    """A request, made by so many clients at once."""

    name: str
    request: Callable[[], str]
    clients: int = 1


def text(document: object) -> bytes:
    return json.dumps(document, separators=(",", ":")).encode()


def filled(before: bytes, element: bytes, after: bytes, size: int = BODY) -> bytes:
    """A text of that size, with a list of one element between two ends."""
    return before + (element + b",") * (size // (len(element) + 1) - 1) + element + after


def vectors(rows: int, dimension: int) -> pa.Array:
    components = np.random.default_rng(rows).random(rows * dimension, dtype=np.float32)
    return pa.FixedSizeListArray.from_arrays(components, dimension)


def prepare(node: Clients) -> None:
    """Makes 'points' of four shards, 'wide' with rows of 100 kB, and two that are written to."""

    def create(name: str, dimension: int, shards: int = 1) -> str:
        index = {"m": 4, "efConstruction": 8}
        field = {"dimension": dimension, "metric": "euclidean", "nullable": True, "hnsw": index}
        attributes = {"n": "int64", "s": "string", "j": "json", "l": "list<int64>"}
        document = {"name": name, "shards": shards, "vectors": {"v": field}}
        return node.post("", text({**document, "attributes": attributes}))

    ids = np.arange(POINTS)
    outcomes = {
        create("points", 2, shards=4),
        create("wide", 2),
        create("small", 2),
        create("long", DIMENSION),
        node.put("points", [pa.record_batch({"id": ids, "v": vectors(POINTS, 2), "n": ids})]),
        node.put(
            "wide",
            [pa.record_batch({"id": ids[:WIDE], "v": vectors(WIDE, 2), "s": ["x" * 10**5] * WIDE})],
        ),
        node.act("flush", text({"collection": "points"})),
        node.act("flush", text({"collection": "wide"})),
    }
    if outcomes != {SERVED}:
        raise Refused(f"the collections of the trial were not made: {sorted(outcomes)}")


def every(node: Clients) -> Iterator[Input]:
    """One after the other, so that only one large body exists at a time."""
    for kind in (searches, filters, reads, writes, schemas, calls, batches, slow_clients):
        yield from kind(node)


def post(node: Clients, name: str, path: str, body: object, clients: int = 1) -> Input:
    sent = body if isinstance(body, bytes) else text(body)
    return Input(f"REST {name}", functools.partial(node.post, path, sent), clients)


def searches(node: Clients) -> Iterator[Input]:
    search, one = "/points/search", {"vector": [1, 1], "k": 10}
    tiny = filled(b'{"k":1,"vectors":[', b"[1,1]", b"]}", 30_000_000)
    yield post(node, "5 million queries `[1,1]`", search, tiny)
    yield post(node, "5 million queries `[1,1]`", search, tiny, 8)
    huge = filled(b'{"k":1,"vector":[', b"1", b"]}")
    yield post(node, "one vector of 64 MiB", search, huge)
    packed = gzip.compress(b" " * 65 * MIB + b"{}")
    yield Input("REST 65 MiB in gzip", lambda: node.post(search, packed, "gzip"))
    yield post(node, "arrays 65 deep", search, b'{"vector":' + b"[" * MIB)
    yield post(node, "exponent 999999999", search, b'{"k":1,"vector":[1e-999999999,1e999999999]}')
    keys = b"{" + b",".join(b'"%050000d":1' % key for key in range(1300)) + b"}"
    yield post(node, "1,300 keys of 50,000 characters", search, keys)
    yield post(node, "k 100,001", search, {**one, "k": POINTS + 1})
    most = {**one, "k": POINTS, "ef": POINTS, "fields": "all"}
    yield post(node, "k and ef 100,000, all fields", search, most)
    yield post(node, "k and ef 100,000, all fields", search, most, 8)
    yield post(node, "100,000 groups", search, {**one, "k": POINTS, "groupBy": "n"})
    mmr = {"lambda": 0.5, "candidates": 1000}
    yield post(node, "MMR of 1,000", search, {**one, "k": 1000, "mmr": mmr})
    examples = {"positive": list(range(1000)), "strategy": "average"}
    yield post(node, "1,000 examples", search, {"k": 10, "recommend": examples})
    branches = [{"vector": [1, 1], "candidates": POINTS // 16}] * 16
    yield post(node, "16 branches of 6,250", f"{search}/fused", {"branches": branches, "k": POINTS})
    wide = {"vectors": [[1, 1]] * 30, "k": WIDE, "fields": "all"}
    yield post(node, "answer of 600 MB", "/wide/search", wide)


def filters(node: Clients) -> Iterator[Input]:
    def search(name: str, sql: str, clients: int = 1, collection: str = "points") -> Input:
        body = {"vector": [1, 1], "k": 10, "filter": sql}
        return post(node, name, f"/{collection}/search", body, clients)

    yield search("filter beyond 1 Mi characters", "n = 1" + " " * MIB)
    yield search("IN of 500,000", filled(b"n IN (", b"1", b")", FILTER).decode())
    listed = f"n IN ({','.join(map(str, range(150_000)))})"
    yield search("IN of 150,000", listed)
    yield search("IN of 150,000", listed, 8)
    yield search("OR of 130,000", " OR ".join(["n=-1"] * (FILTER // 8)), collection="wide")
    yield search("parentheses 500,000 deep", "(" * (FILTER // 2))
    yield search("LIKE of 1 Mi characters", f"s LIKE '{'x' * FILTER}%'", collection="wide")
    yield search("exponents in a filter", "n < 1e999999999 AND n > 1e-999999999")


def reads(node: Clients) -> Iterator[Input]:
    yield post(
        node, "get of 33 million ids", "/points/records/get", filled(b'{"ids":[', b"1", b"]}")
    )
    yield post(node, "get of one wide row 100,000 times", "/wide/records/get", {"ids": [1] * 10**5})
    yield post(node, "get of 200 wide rows", "/wide/records/get", {"ids": list(range(WIDE))}, 16)
    yield post(node, "scan of 10,001", "/points/scan", {"limit": 10_001})
    yield post(node, "scan of wide rows", "/wide/scan", {}, 16)


def writes(node: Clients) -> Iterator[Input]:
    records, head = "/small/records", b'{"records":[{"id":1,"attributes":'
    yield post(node, '64 MiB of `{"id":1}`', records, filled(b'{"records":[', b'{"id":1}', b"]}"))
    yield post(
        node, "attribute of 22 million `{}`", records, filled(head + b'{"j":[', b"{}", b"]}}]}")
    )
    near = filled(head + b'{"j":[', b"{}", b"]}}]}", 1_300_000)
    yield post(node, "attribute of 430,000 `{}`", records, near, 4)
    yield post(
        node, "list of 2 million", records, filled(head + b'{"l":[', b"1", b"]}}]}", 4 * MIB)
    )
    yield post(node, "exponent in an integer", records, head + b'{"n":1e999999999}}]}')
    yield post(
        node, "string of 19 million", records, head + b'{"s":"' + b"x" * 19 * 10**6 + b'"}}]}'
    )
    yield post(node, "string of 64 MiB", records, head + b'{"s":"' + b"x" * BODY + b'"}}]}')
    yield post(node, "delete of 1 million ids", "/long/records/delete", {"ids": list(range(10**6))})
    record = text({"id": 1, "vectors": {"v": [0.123456789] * DIMENSION}})
    full = filled(b'{"records":[', record, b"]}")
    yield post(node, "64 MiB of 768 dimensions", "/long/records", full)
    yield post(node, "64 MiB of 768 dimensions", "/long/records", full, 4)


def schemas(node: Clients) -> Iterator[Input]:
    def create(name: str, attributes: int = 0, dimension: int = 2, shards: int = 1) -> Input:
        document = {
            "name": f"c{attributes}-{dimension}-{shards}",
            "shards": shards,
            "vectors": {"v": {"dimension": dimension, "metric": "euclidean"}},
            "attributes": {f"a{each}": "int64" for each in range(attributes)},
        }
        return post(node, name, "", document)

    yield create("schema of 300,000 attributes", attributes=300_000)
    yield create("schema of 12,000 attributes", attributes=12_000)
    yield create("65,537 dimensions", dimension=65_537)
    yield create("65,536 dimensions", dimension=65_536)
    yield create("1,025 shards", shards=1025)
    yield create("1,024 shards of 1,000 attributes", attributes=1000, shards=1024)


def calls(node: Clients) -> Iterator[Input]:
    def get(name: str, ticket: object, clients: int = 1) -> Input:
        sent = ticket if isinstance(ticket, bytes) else text(ticket)
        return Input(f"Flight {name}", functools.partial(node.get, sent), clients)

    ids = filled(b'{"records":{"collection":"points","ids":[', b"1", b"]}}")
    yield get("ticket of 33 million ids", ids)
    yield get("ticket of 33 million ids", ids, 8)
    action = filled(b'{"collection":[', b"{}", b"]}", 30 * MIB)
    yield Input("Flight action of 10 million `{}`", lambda: node.act("flush", action))
    yield get("one wide row 100,000 times", {"records": {"collection": "wide", "ids": [1] * 10**5}})
    ordered = {"collection": "wide", "limit": 10_000, "orderBy": [{"field": "s"}]}
    yield get("ordered scan of wide rows", {"scan": ordered}, 8)
    aggregates = [{"function": "max", "field": "s"}] * 32
    yield get("32 aggregates", {"scan": {"collection": "wide", "aggregates": aggregates}})
    queries = pa.record_batch({"vector": vectors(30, 2)})
    wide = {"k": WIDE, "fields": "all"}
    yield Input("Flight answer of 600 MB", lambda: node.nearest("wide", wide, queries))
    few = queries.slice(0, 4)
    yield Input("Flight k 100,000", lambda: node.nearest("points", {"k": POINTS}, few), 4)


def batches(node: Clients) -> Iterator[Input]:
    def put(
        name: str, to: str, columns: dict[str, object], clients: int = 1, codec: str | None = None
    ) -> Input:
        sent = [pa.record_batch(columns)]
        return Input(f"Flight {name}", lambda: node.put(to, sent, codec), clients)

    def same(rows: int) -> pa.Array:
        return pa.array(np.ones(rows, dtype=np.int64))

    rows = 60 * MIB // (4 * DIMENSION)
    yield put("batch of 70 MiB", "long", {"id": same(24_000), "v": vectors(24_000, DIMENSION)})
    full = {"id": same(rows), "v": vectors(rows, DIMENSION)}
    yield put("batch of 60 MiB", "long", full)
    yield put("batch of 60 MiB", "long", full, 8)
    zeros = pa.FixedSizeListArray.from_arrays(np.zeros(10**5 * DIMENSION, np.float32), DIMENSION)
    yield put("300 MB in Zstandard", "long", {"id": same(10**5), "v": zeros}, 8, "zstd")
    yield put("1 Mi rows without their vectors", "long", {"id": same(MIB)})
    yield put("2 billion nulls", "small", {"id": pa.nulls(2**31 - 1)})
    runs = pa.RunEndEncodedArray.from_arrays(pa.array([MIB], pa.int32()), ["x" * MIB])
    yield put("a run of 1 Mi long strings", "small", {"id": same(MIB), "s": runs})
    texts = pa.DictionaryArray.from_arrays([0] * 10**5, ["x" * MIB])
    yield put("dictionary for 100 GB", "small", {"id": same(10**5), "s": texts}, 4)
    nulls = pa.ListArray.from_arrays([0, 2**31 - 1], pa.nulls(2**31 - 1))
    yield put("list of 2 billion nulls", "small", {"id": same(1), "l": nulls})
    columns: dict[str, object] = {f"c{each}": pa.nulls(1) for each in range(200_000)}
    yield put("200,000 columns", "small", columns)


def slow_clients(node: Clients) -> Iterator[Input]:
    def rest(path: str, body: object) -> Callable[[], str]:
        def request() -> str:
            with contextlib.closing(node.send(path, text(body))):
                time.sleep(HOLD_SECONDS)
            return "left"

        return request

    def scan() -> str:
        with node.connect() as client:
            try:
                reader = client.do_get(flight.Ticket(text({"scan": {"collection": "wide"}})))
            except (pa.ArrowException, OSError) as e:
                return flight_outcome(e)
            time.sleep(HOLD_SECONDS)
            reader.cancel()
        return "left"

    wide = {"vectors": [[1, 1]] * 1000, "k": WIDE, "fields": "all"}
    yield Input("REST readers that read nothing", rest("/wide/search", wide), 40)
    yield Input("Flight readers that read nothing", scan, 40)
    exact = {"vectors": [[1, 1]] * 100_000, "k": 1, "mode": "exact"}
    yield Input("REST 100,000 exact searches, left after 2 s", rest("/points/search", exact))
