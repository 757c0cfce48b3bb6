"""The command bin/bench partition: what a partition key saves a search, and costs a write."""

import contextlib
import dataclasses
import http.client
import json
import random
import statistics
import sys
from collections.abc import Sequence

import filter_cost
import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.results import Spread

from cluster import processes

PROG = "bin/bench partition"
K = 10
DIMENSION = 128
BATCH = 1000
WRITES = 100
RECALL_QUERIES = 50
PARTITIONED = {"shards": 16, "partitionKey": "tenant"}
LAYOUTS: dict[str, dict[str, object]] = {
    "1 shard": {"shards": 1},
    "16 shards": {"shards": 16},
    "16 shards, partition key": PARTITIONED,
    "the same in the primary key": {**PARTITIONED, "primaryKey": ["tenant", "doc"]},
}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Searches one tenant's records over REST and without caches, in collections of a node\n"
        "that have the same rows in 1 shard, and in 16 with and without a partition key.",
        "Writes partition.md.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=32_000, metavar="N", help="default 32000")
    add("--tenants", type=positive, default=64, metavar="N", help="default 64")
    add("--searches", type=positive, default=1500, metavar="N", help="of a turn; default 1500")
    add("--rounds", type=positive, default=5, metavar="N", help="default 5")
    options.add_out(add, "partition.md goes")
    return made


@dataclasses.dataclass(frozen=True)
class Collection:
    node: processes.Node
    name: str
    layout: dict[str, object]
    tenants: int

    def send(self, route: str, bodies: Sequence[object]) -> list[bytes]:
        path = f"/v1/collections/{self.name}/{route}"
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.node.rest)) as link:
            return [filter_cost.post(link, path, body) for body in bodies]

    def cost(self, route: str, bodies: Sequence[object]) -> float:
        """Microseconds of the node's processors for a request, without those of its compilers."""
        before = filter_cost.working_seconds(self.node)
        self.send(route, bodies)
        return (filter_cost.working_seconds(self.node) - before) / len(bodies) * 1e6

    def fill(self, rows: int) -> None:
        field = {"dimension": DIMENSION, "metric": "euclidean", "hnsw": {"efConstruction": 32}}
        columns = {"vectors": {"v": field}, "attributes": {"tenant": "string", "doc": "int64"}}
        self.node.ask("/v1/collections", {"name": self.name, **columns, **self.layout})
        for first in range(0, rows, BATCH):
            self.send("records", [self.upsert(range(first, min(rows, first + BATCH)))])
        self.send("flush", [{}])

    def upsert(self, rows: Sequence[int]) -> object:
        records = [
            {
                **({} if "primaryKey" in self.layout else {"id": row}),
                "vectors": {"v": list(random.Random(row).randbytes(DIMENSION))},
                "attributes": {"tenant": f"tenant-{row % self.tenants}", "doc": row},
            }
            for row in rows
        ]
        return {"records": records}

    def recall(self, requests: Sequence[dict[str, object]]) -> float:
        found = self.neighbors(requests)
        exact = self.neighbors([{**request, "mode": "exact"} for request in requests])
        return len(found & exact) / len(exact)

    def neighbors(self, requests: Sequence[object]) -> set[tuple[int, str]]:
        return {
            (query, str(neighbor["id"]))
            for query, answer in enumerate(self.send("search", requests))
            for neighbor in json.loads(answer)["results"][0]["neighbors"]
        }


def searches(count: int, tenants: int, numbers: random.Random) -> list[dict[str, object]]:
    return [
        {
            "vector": list(numbers.randbytes(DIMENSION)),
            "k": K,
            "filter": f"tenant = 'tenant-{numbers.randrange(tenants)}'",
        }
        for _ in range(count)
    ]


def measure(collections: list[Collection], count: int, rounds: int) -> list[list[str]]:
    """Two rounds of searches and one of writes warm the node up, and are not counted."""
    numbers = random.Random("queries")
    turns = []
    for number in range(-1, rounds + 1):
        say(f"round {number} of {rounds}" if number > 0 else "warming up")
        requests = searches(count, collections[0].tenants, numbers)
        shuffled = numbers.sample(collections, len(collections))
        turns.append({each.name: each.cost("search", requests) for each in shuffled})
    rows = []
    for title, each in zip(LAYOUTS, collections, strict=True):
        search = statistics.median(turn[each.name] for turn in turns[2:])
        ratio = Spread.of([turn[each.name] / turn[collections[0].name] for turn in turns[2:]])
        recall = each.recall(requests[:RECALL_QUERIES])
        rows.append([title, f"{search:,.0f}", tables.spread(ratio), f"{recall:.3f}"])
    for size, writes in ((1, WRITES), (BATCH, WRITES // 20)):
        for row, each in zip(rows, collections, strict=True):
            bodies = [each.upsert(range(i * size, (i + 1) * size)) for i in range(writes)]
            each.send("records", bodies)
            row.append(f"{each.cost('records', bodies) / 1000:,.1f}")
            filter_cost.await_rest(each.node)
    return rows


def main() -> None:
    settings = parser().parse_args()
    uncached = ["--set=search.cache=none", "--set=filter.memory=1B"]
    with processes.cluster(1, kernels.WORK / "partition", options=uncached) as (node,):
        collections = [
            Collection(node, f"layout-{number}", layout, settings.tenants)
            for number, layout in enumerate(LAYOUTS.values())
        ]
        say(f"writing {settings.rows:,} rows to each collection")
        for collection in collections:
            collection.fill(settings.rows)
        filter_cost.await_rest(node)
        rows = measure(collections, settings.searches, settings.rounds)
    heads = ["collection", "search, µs", "ratio", "recall", "write of 1, ms", f"of {BATCH:,}, ms"]
    table = tables.table(heads, rows)
    words = "The node's CPU for a search of one tenant's records, and for a write."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "partition", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
