"""The tables of cluster.md."""

from ann import tables
from ann.tables import MIB, number
from cluster.measurements import SHARDS

CPUS = ("node_cpu", "compiler_cpu", "client_cpu")
PHASES = {"up": "all up", "killed": "one is killed", "down": "one stays down"}


def lines(found):
    sizes, outage, move = found["sizes"], found["outage"], found["move"]
    return [
        *speed(found), "", *space(found), "",
        f"Three nodes, {sizes['search_rate']} searches and {sizes['write_rate']} writes a second, "
        f"{sizes['paced_seconds']} s a row. The one that is killed led {outage['led']} of {SHARDS} shards.", "",
        *latencies(outage), "",
        *tables.table(["what", "s", "MiB/s"], [
            ["start of the killed node, until it is ready", f"{outage['restart_seconds']:.1f}", tables.NONE],
            [f"move of a shard of {number(move['bytes'], unit=MIB)} MiB", f"{move['seconds']:.1f}", tables.NONE],
            ["of that, the copy", f"{move['copy_seconds']:.2f}", number(move["bytes"] / move["copy_seconds"], unit=MIB)]])]


def speed(found):
    def cells(meters, count):
        return [number(count / meters["seconds"]), *(number(meters[key] / count * 1e6) for key in CPUS)]
    costs = ["nodes' CPU µs", "their JIT µs", "client's CPU µs"]
    return tables.table(
        ["processes", "replicas", "searches/s", *costs, "records/s", *costs],
        [[str(each["nodes"]), str(each["replicas"]), *cells(each["search"], each["search"]["searches"]),
          *cells(each["ingest"], found["sizes"]["rows"])] for each in found["clusters"]])


def space(found):
    rows = found["sizes"]["rows"]
    return tables.table(
        ["processes", "disk, B a record and replica", "memory, B a record and replica", "network, B a record",
         "network, B a search"],
        [[str(each["nodes"]), *(number(each[key] / rows / each["replicas"]) for key in ("disk_bytes", "memory_bytes")),
          number(each["ingest"]["network_bytes"] / rows),
          number(each["search"]["network_bytes"] / each["search"]["searches"])] for each in found["clusters"]])


def latencies(outage):
    def row(kind, phase):
        calls = outage[phase][kind]
        return [f"{kind}, {PHASES[phase]}", number(calls["calls"]), number(calls["failed"]),
                *(number(calls[key], ",.1f") for key in ("p50_ms", "p99_ms", "max_ms")),
                f"{calls['p99_ms'] / outage['up'][kind]['p99_ms']:.2f}"]
    return tables.table(["what", "calls", "failed", "p50 ms", "p99 ms", "slowest ms", "p99 to all up"],
                        [row(kind, phase) for kind in ("searches", "writes") for phase in PHASES])


def foreign_share(found):
    """The largest part of the used processor time that went to other programs during a measurement."""
    return max(0, *(1 - sum(each[what][key] for key in CPUS) / each[what]["machine_cpu"]
                    for each in found["clusters"] for what in ("ingest", "search")))
