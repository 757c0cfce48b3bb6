"""The model of docs/benchmarks/scaling.md, which has its formulas in words."""

import dataclasses
import re

from ann import page, tables
from ann.errors import Refused
from ann.tables import MIB, number
from cluster.processes import REPLICAS
from serve import layouts

GIB = 1 << 30
RECORDS = 10**9
NODES = (10, 20, 50, 100, 200, 500)
SHARD_RECORDS = 10**7
SEGMENT_RECORDS = 10**6
CORES = 32
MEMORY = 256 * GIB
USABLE = 0.6
LINK = 10e9 / 8
COPIES = 2  # ShardRecovery.COPIES
LAG_BYTES = GIB  # RatisOptions.lagBytes


@dataclasses.dataclass(frozen=True)
class Constants:
    """In bytes and seconds."""
    memory: float
    disk: float
    write_network: float
    write_cpu: float
    shard_network: float
    shard_cpu: float
    copy_speed: float
    move: float
    start: float
    opening: float
    walk: float
    merge: float


def of_a_million(pages, name, column):
    """A figure for Vicinal on a million rows, from the table of another benchmark."""
    for row in page.rows(pages, name):
        figure = re.search(r"\d[\d,.]*", row.get(column, ""))
        if figure and row.get("rows") == f"{SEGMENT_RECORDS:,}" and row.get("engine", "vicinal") == "vicinal":
            return float(figure[0].replace(",", ""))
    raise Refused(f"{pages} has no '{column}' for {SEGMENT_RECORDS:,} rows; 'bin/bench {name} --out {pages}' writes it")


def request_between_nodes(pages, column):
    """What a search of ten rows takes more on another node than on the one asked."""
    figures = {row["search"]: row[column] for row in page.rows(pages, "serve")}
    far, near = (float(figures[name].replace(",", "")) for name in (layouts.FAR, layouts.NEAR))
    return far - near


def large_scale(pages):
    """The constants that other benchmarks measure, on more rows or on warm nodes."""
    return {"opening": of_a_million(pages, "restart", "from the opening, s") / SEGMENT_RECORDS,
            "shard_cpu": request_between_nodes(pages, "CPU, µs") / 1e6,
            "shard_network": request_between_nodes(pages, "network, B"),
            "walk": of_a_million(pages, "growth", "µs of a search at 0.95") / 1e6,
            "merge": of_a_million(pages, "growth", "build CPU s") / SEGMENT_RECORDS}


def constants(found, large):
    five = found["clusters"][-1]
    rows, move = found["sizes"]["rows"], found["move"]
    return Constants(
        memory=five["memory_bytes"] / rows / REPLICAS, disk=five["disk_bytes"] / rows / REPLICAS,
        write_network=five["ingest"]["network_bytes"] / rows, write_cpu=five["ingest"]["node_cpu"] / rows / REPLICAS,
        copy_speed=move["bytes"] / move["copy_seconds"], move=move["seconds"] - move["copy_seconds"],
        start=found["outage"]["restart_seconds"], **large)


def predict(c, nodes):
    shards = max(RECORDS // SHARD_RECORDS, 2 * nodes)
    records, replicas = RECORDS * REPLICAS / nodes, shards * REPLICAS / nodes
    requests = min(shards, nodes - 1)
    fan_out, walks = requests * c.shard_cpu, RECORDS / SEGMENT_RECORDS * c.walk
    by_cpu, by_network = nodes * CORES / (fan_out + walks), nodes * LINK / (requests * c.shard_network)
    searches = min(by_cpu, by_network)
    ingest = min(nodes * CORES / (REPLICAS * (c.write_cpu + c.merge)), nodes * LINK / c.write_network)
    move = c.move + RECORDS / shards * (c.disk / min(c.copy_speed, LINK / COPIES) + c.opening)
    if records * c.memory > USABLE * MEMORY:
        limit = "memory"
    elif by_network < by_cpu:
        limit = "network"
    else:
        limit = "fan-out" if fan_out > walks else "graph search"
    return {"nodes": nodes, "shards": shards, "memory": records * c.memory,
            "disk": records * c.disk + replicas * LAG_BYTES, "searches": searches, "ingest": ingest,
            "search_network": searches * requests * c.shard_network / nodes,
            "ingest_network": ingest * c.write_network / nodes, "fan_out": fan_out / (fan_out + walks), "limit": limit,
            "restart": c.start + records * c.opening, "move": move, "replace": max(1, replicas / COPIES) * move,
            "spread": max(1, replicas / (nodes - 1) / COPIES) * move,
            "grow": max(1, shards * REPLICAS / (nodes + 1) / COPIES) * move}


def lines(c):
    rows = [predict(c, nodes) for nodes in NODES]
    first, last = rows[len(rows) // 2], rows[-1]
    return [
        *tables.table(["constant", "value"], [
            ["*m*, memory of a record in a replica", f"{c.memory:,.0f} B"],
            ["*d*, disk of a record in a replica", f"{c.disk:,.0f} B"],
            ["*b*, network to write a record, all hops", f"{c.write_network:,.0f} B"],
            ["*w*, CPU to write a record to a replica", f"{c.write_cpu * 1e6:,.0f} µs"],
            ["*q*, network of a search request to another node", f"{c.shard_network:,.0f} B"],
            ["*f*, CPU of that request, on both nodes", f"{c.shard_cpu * 1e6:,.0f} µs"],
            ["*v*, speed of a copy", f"{c.copy_speed / MIB:,.0f} MiB/s"],
            ["*t*, a move without its copy", f"{c.move:.1f} s"],
            ["*s*, start of a small node", f"{c.start:.1f} s"],
            ["*o*, opening, a record", f"{c.opening * 1e6:.1f} µs"],
            ["*g*, search of a graph of a million", f"{c.walk * 1e6:,.0f} µs"],
            ["*e*, building such a graph, a record", f"{c.merge * 1e6:,.0f} µs"]]), "",
        *tables.table(
            ["nodes", "shards", "memory a node, GiB", "disk a node, GiB", "searches/s", "their network a node, MiB/s",
             "or records/s", "their network a node, MiB/s", "bottleneck"],
            [[number(r["nodes"]), number(r["shards"]), number(r["memory"], unit=GIB), number(r["disk"], unit=GIB),
              _rough(r["searches"]), _rough(r["search_network"] / MIB), _rough(r["ingest"]),
              _rough(r["ingest_network"] / MIB), r["limit"]] for r in rows]), "",
        *tables.table(
            ["nodes", "restart, min", "move of a shard, min", "lost node replaced, min", "or spread over the rest, min",
             "rebalance for one more, min"],
            [[number(r["nodes"]), *(number(r[key], ",.1f", 60) for key in ("restart", "move", "replace", "spread", "grow"))]
             for r in rows]), "",
        f"The records fit the memory of {-(-RECORDS * REPLICAS * c.memory // (USABLE * MEMORY)):.0f} nodes or more. "
        f"From {first['nodes']} nodes to {last['nodes']}, searches/s grow {last['searches'] / first['searches']:.1f} times,",
        f"and fan-out goes from {first['fan_out']:.0%} to {last['fan_out']:.0%} of a search's CPU time. "
        f"**The next bottleneck: {last['limit']}.**"]


def _rough(value):
    """Two digits are more than the model knows."""
    return number(float(f"{value:.2g}"))
