"""The tables of bin/bench cluster, and the model of docs/benchmarks/scaling.md on figures that can be checked by hand."""

import dataclasses

import pytest

from ann import page
from cluster import measurements, model, report


def cluster(nodes, search_cpu):
    meters = {"seconds": 2, "client_cpu": 0.75, "compiler_cpu": 0.25, "machine_cpu": 8}
    return {"nodes": nodes, "replicas": min(nodes, 3), "disk_bytes": 3_000_000, "memory_bytes": 1_800_000,
            "ingest": meters | {"node_cpu": 3, "network_bytes": 2_000_000},
            "search": meters | {"searches": 1000, "node_cpu": search_cpu, "network_bytes": nodes * 1_000_000}}


def phase(p99):
    calls = {"calls": 100, "failed": 0, "p50_ms": 1, "p99_ms": p99, "max_ms": 9}
    return {"searches": calls, "writes": calls}


FOUND = {"sizes": dataclasses.asdict(measurements.SMALL) | {"rows": 1000},
         "clusters": [cluster(1, 1), cluster(3, 1), cluster(5, 2.6)],
         "outage": {"led": 2, "up": phase(4), "killed": phase(6), "down": phase(3), "restart_seconds": 5},
         "move": {"seconds": 5, "bytes": 10**8, "copy_seconds": 1}}
CONSTANTS = model.constants(FOUND, {"opening": 1e-6, "walk": 200e-6, "merge": 1e-3, "shard_cpu": 0.1 / 29, "shard_network": 2000})


def test_costs_are_of_one_operation_and_latencies_beside_those_with_all_up():
    lines = report.lines(FOUND)
    assert "| 5 | 3 | 500 | 2,600 | 250 | 750 | 500 | 3,000 | 250 | 750 |" in lines
    assert "| 5 | 1,000 | 600 | 2,000 | 5,000 |" in lines
    assert "| searches, one is killed | 100 | 0 | 1.0 | 6.0 | 9.0 | 1.50 |" in lines
    assert report.foreign_share(FOUND) == 0.75


def test_a_copy_is_timed_without_the_wait_before_it():
    assert measurements.copy_seconds([(0, 0), (3, 2), (4, 500), (5, 1000)]) == 2


def test_predicts_thirty_nodes():
    expected = {"shards": 100, "memory": 60e9, "disk": 100e9 + 10 * model.GIB, "searches": 3200, "ingest": 160_000,
                "restart": 105, "move": 114, "replace": 570, "spread": 114}
    found = model.predict(CONSTANTS, 30)
    assert {key: found[key] for key in expected} == pytest.approx(expected)


def test_the_bottleneck_follows_the_constants():
    assert [model.predict(CONSTANTS, nodes)["limit"] for nodes in (10, 30, 500)] == ["memory", "graph search", "fan-out"]
    assert model.predict(dataclasses.replace(CONSTANTS, shard_network=1e7), 30)["limit"] == "network"


def test_the_manual_has_the_constants_of_the_other_benchmarks():
    lines = model.lines(model.constants(FOUND, model.large_scale(page.MANUAL)))
    shown = {row["constant"]: row["value"] for row in page.rows(page.MANUAL, "scaling")}
    symbols = ("*q*", "*f*", "*o*", "*g*", "*e*")
    borrowed = [f"| {name} | {value} |" for name, value in shown.items() if name.startswith(symbols)]
    assert len(borrowed) == 5 and set(borrowed) <= set(lines)
