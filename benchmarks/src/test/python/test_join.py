"""The figures of bin/bench join, on values that can be checked by hand."""

import join


def test_recall_counts_the_true_pairs(tmp_path):
    sides = join.Sides(300, 4, tmp_path)
    true = [(query, target) for query in range(join.CHECKED) for target in sides.truth[query].tolist()]

    assert sides.recall(true) == 1
    assert sides.recall([*true[:1500], (0, -1)]) == 0.75


def test_the_summary_compares_the_ways_that_ran():
    def way(seconds, cpu_seconds):
        return {"seconds": seconds, "cpu_seconds": cpu_seconds, "peak_memory_bytes": 7, "recall": 1}

    summary = join.summary(100, 8, {"exact": way(2, 4), "stock": way(120, 240), "faiss-flat": way(3, 6)})

    assert summary["exact_speedup_over_stock"] == 60
    assert summary["exact_pairs_per_cpu_second_to_faiss"] == 1.5
    assert summary["peak_memory_bytes"] == 7
    assert summary["approx_seconds"] is None and summary["approx_speedup_over_exact"] is None
