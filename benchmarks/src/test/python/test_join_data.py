"""The recall of bin/bench join --data."""

import join_duplicates
import join_peers
import numpy
import pyarrow.parquet
import pytest
from ann import texmex
from join_data import Blends, K, Sides


def test_a_self_join_counts_neither_the_row_itself_nor_a_pair_twice(tmp_path):
    file = tmp_path / "rows.fvecs"
    texmex.write(file, numpy.random.default_rng(1).random((50, 4), "f4"))
    sides = Sides(str(file), 50, 4)
    order = numpy.linalg.norm(sides.queries[:, None] - sides.targets, axis=2).argsort()

    def pairs(ranks):
        return [(query, order[query, rank]) for query in range(50) for rank in ranks]

    assert sides.recall(pairs(range(K))) == 1
    assert sides.recall(pairs([0, 1, 2, 3, 3, 49])) == pytest.approx(3 / 9)


def test_blends_know_their_neighbors_across_batches(tmp_path, monkeypatch):
    monkeypatch.setattr("join_data.BATCH", 30)
    monkeypatch.setattr("join_data.CHECKED", 20)
    blends = Blends(numpy.random.default_rng(1).standard_normal((40, 8), "f4"), 65)
    table = pyarrow.parquet.read_table(blends.write(tmp_path)[0])
    rows = numpy.stack(table["v"].to_numpy())
    order = (-rows[:20] @ rows.T).argsort()

    assert table["id"].to_pylist() == list(range(65))
    assert blends.recall((query, row) for query in range(20) for row in order[query, :K]) == 1
    assert blends.recall((query, query) for query in range(20)) == 0


def test_copies_do_not_count_as_found_duplicates():
    rows = numpy.array([[1, 0], [1, 0], [0, 1], [0.1, 1], [-1, 0], [-1, 0.1]], "f4")

    assert join_duplicates.recall(rows, 0.05, {0: 0, 1: 0, 2: 2, 3: 2})[0] == 0.5


@pytest.mark.parametrize(("needed", "effort"), [(1, 1), (45, 45), (9999, None)])
def test_a_library_gets_the_least_effort_that_reaches_the_recall(needed, effort):
    sides = Sides("uniform", 50, 4)
    order = numpy.linalg.norm(sides.queries[:, None] - sides.targets, axis=2).argsort()

    def search(queries, given, shortlist):
        return order[:, : K if given >= needed else K - 1]

    assert join_peers.least_effort(sides, search, K) == effort
