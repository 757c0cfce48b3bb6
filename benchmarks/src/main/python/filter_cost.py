"""The command bin/bench filter cost: whether a filter costs what it matches, whatever the rows."""

import dataclasses
import http.client
import json
import random
import statistics
import sys
from collections.abc import Callable

import kernels
from ann import commandline, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread

from cluster import processes

PROG = "bin/bench filter cost"
MATCHES = 100
K = 10
FACTOR = 10
BATCH = 1000
# A prime, so that multiplying by it scatters the ranks over the rows.
SCATTER = 1_000_003
ATTRIBUTES = {"tenant": "string", "rank": "int64", "tags": "list<string>", "doc": "json"}

# Each is true on the rows of one tenant, or on as many others.
FILTERS: dict[str, Callable[[int], str]] = {
    "equality": lambda tenant: f"tenant = 'tenant-{tenant}'",
    "IN": lambda tenant: f"tenant IN ('tenant-{tenant}', 'nobody', 'tenant-{tenant}x')",
    "range": lambda tenant: f"rank >= {tenant * MATCHES} AND rank < {(tenant + 1) * MATCHES}",
    "AND": lambda tenant: f"rank >= 0 AND tenant = 'tenant-{tenant}'",
    "list": lambda tenant: f"ARRAY_CONTAINS(tags, 'tag-{tenant}')",
    "JSON": lambda tenant: f"doc.tenant = {tenant}",
}


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        f"Searches two collections of a node, one with {FACTOR} times the rows of the other, over\n"
        f"REST and without caches. Each filter matches {MATCHES} rows, and other ones each time.",
        "Writes filter-cost.md. The full size needs VICINAL_JAVA_OPTS=-Xmx4g.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=100_000, metavar="N", help="the fewer; default 100000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--searches", type=positive, default=2000, metavar="N", help="of a turn; default 2000")
    add("--rounds", type=positive, default=5, metavar="N", help="default 5")
    options.add_out(add, "filter-cost.md goes")
    return made


@dataclasses.dataclass(frozen=True)
class Collection:
    """Records of which each tenant has the same number, all over the rows."""

    node: processes.Node
    rows: int
    dimension: int

    @property
    def path(self) -> str:
        return f"/v1/collections/rows-{self.rows}"

    def fill(self) -> None:
        say(f"writing {self.rows:,} rows")
        # So few matches are scanned, so the cheapest graph does.
        hnsw = {"m": 2, "efConstruction": 2}
        vectors = {"v": {"dimension": self.dimension, "metric": "euclidean", "hnsw": hnsw}}
        spec = {"name": f"rows-{self.rows}", "vectors": vectors, "attributes": ATTRIBUTES}
        self.node.ask("/v1/collections", spec)
        numbers = random.Random(self.rows)
        for first in range(0, self.rows, BATCH):
            rows = range(first, min(self.rows, first + BATCH))
            records = [self.record(row, numbers) for row in rows]
            self.node.ask(f"{self.path}/records", {"records": records})

    def record(self, row: int, numbers: random.Random) -> dict[str, object]:
        tenant = row % (self.rows // MATCHES)
        attributes = {
            "tenant": f"tenant-{tenant}",
            "rank": row * SCATTER % self.rows,
            "tags": ["all", f"tag-{tenant}"],
            "doc": {"tenant": tenant},
        }
        vector = list(numbers.randbytes(self.dimension))
        return {"id": row, "vectors": {"v": vector}, "attributes": attributes}

    def flush(self) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", self.node.rest)
        post(connection, f"{self.path}/flush", {})
        connection.close()

    def turn(self, condition: Callable[[int], str], searches: int, numbers: random.Random) -> float:
        """Microseconds of the node's processors for a search, without those of its compilers."""
        connection = http.client.HTTPConnection("127.0.0.1", self.node.rest)
        before = working_seconds(self.node)
        for _ in range(searches):
            sql = condition(numbers.randrange(self.rows // MATCHES))
            vector = list(numbers.randbytes(self.dimension))
            request = {"vector": vector, "k": K, "filter": sql}
            answer = json.loads(post(connection, f"{self.path}/search", request))
            found = answer["results"][0]["neighbors"]
            if len(found) != K:
                raise Refused(f"{sql} found {len(found)} neighbors; expected {K}")
        seconds = working_seconds(self.node) - before
        connection.close()
        return seconds / searches * 1e6


def post(connection: http.client.HTTPConnection, path: str, body: object) -> bytes:
    connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
    answer = connection.getresponse()
    text = answer.read()
    if answer.status >= http.HTTPStatus.MULTIPLE_CHOICES:
        raise Refused(f"{path} answered {answer.status}: {text.decode()}")
    return text


def working_seconds(node: processes.Node) -> float:
    return float(processes.cpu_seconds(node.process) - processes.compiler_seconds(node.process))


def await_rest(node: processes.Node) -> None:
    """Until graphs, seals and merges are done."""
    seconds = [0.0]

    def is_resting() -> bool:
        seconds.append(working_seconds(node))
        return seconds[-1] - seconds[-2] < 0.1

    processes.wait("the node to rest", is_resting, pause=2)


def measure(state: str, pair: list[Collection], searches: int, rounds: int) -> list[list[str]]:
    """The first round builds the indexes and warms the node up, and is not counted."""
    await_rest(pair[0].node)
    numbers = random.Random(state)
    turns: dict[str, list[list[float]]] = {name: [] for name in FILTERS}
    for number in range(rounds + 1):
        say(f"{state}: round {number} of {rounds}")
        for name, condition in FILTERS.items():
            turns[name].append([each.turn(condition, searches, numbers) for each in pair])
    return [
        [
            state,
            name,
            *(f"{statistics.median(times):,.0f}" for times in zip(*both[1:], strict=True)),
            tables.spread(Spread.of([large / small for small, large in both[1:]])),
        ]
        for name, both in turns.items()
    ]


def main() -> None:
    settings = parser().parse_args()
    if settings.rows % MATCHES:
        raise Refused(f"--rows is {settings.rows}; expected a multiple of {MATCHES}", 2)
    uncached = ["--set=search.cache=none", "--set=filter.memory=1B"]
    with processes.cluster(1, kernels.WORK / "filter-cost", options=uncached) as (node,):
        sizes = (settings.rows, FACTOR * settings.rows)
        pair = [Collection(node, rows, settings.dimension) for rows in sizes]
        for collection in pair:
            collection.fill()
        rows = measure("as written", pair, settings.searches, settings.rounds)
        for collection in pair:
            collection.flush()
        rows += measure("flushed", pair, settings.searches, settings.rounds)
    heads = ["segments", "filter", *(f"{size:,} rows, µs" for size in sizes), "ratio"]
    table = tables.table(heads, rows)
    words = f"The node's CPU for a search whose new filter matches {MATCHES} rows."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "filter-cost", words, table, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
