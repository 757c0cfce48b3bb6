"""The figures of bin/bench load, on values that can be checked by hand."""

import load


def test_percentiles_are_values_that_were_measured():
    assert load.percentiles(range(200, 0, -1)) == {"searches": 200, "p50_ms": 100, "p99_ms": 198}


def test_loads_are_compared_with_each_other_and_their_searches_with_the_idle_node():
    def way(cpu, merged, p99):
        return {"seconds": 50, "node_cpu_seconds": cpu, "node_compiler_seconds": 1, "spark_cpu_seconds": 9,
                "node_cpu_seconds_with_merges": merged, "p50_ms": 1, "p99_ms": p99}

    found = {"idle": {"p50_ms": 1, "p99_ms": 2}, "row upserts": way(40, 60, 8), "bulk load": way(4, 20, 3)}

    assert [spread.median for spread in load.ratios([found]).values()] == [10, 3, 1.5]
    assert load.lines([found])[2:4] == ["| idle | – | – | – | – | – | 1.0 | 2.0 | – |",
                                        "| row upserts | 50.0 | 40.0 | 1.0 | 60.0 | 9.0 | 1.0 | 8.0 | 4.00 (4.00–4.00) |"]


def test_each_figure_is_the_median_of_its_rounds():
    rounds = [{"idle": {"p50_ms": p50, "p99_ms": p99}} for p50, p99 in ((1, 90), (3, 7), (2, 5))]

    assert load.medians(rounds) == {"idle": {"p50_ms": 2, "p99_ms": 7}}
