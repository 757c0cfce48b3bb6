"""The judge and the statistics of bin/bench peers. No system is installed or started."""

import os
import subprocess
import sys
import zlib

import numpy
import pytest
from ann import datasets, texmex, wordnet
from ann.errors import Refused
from peers import data, report, trial
from peers.meter import Meter
from peers.store import Search, by_filter
from peers.systems import SYSTEMS
from peers.trial import Setting, Turn
from peers.truth import Truth

SIZE = 3000
WRITES = 700
VICINAL, QDRANT, ZVEC = (SYSTEMS[name] for name in ("vicinal", "qdrant", "zvec"))


@pytest.fixture
def rows(tmp_path, random):
    vectors = random.standard_normal((SIZE + WRITES + wordnet.QUERIES, 8), "f4")
    texmex.write(tmp_path / "v.fvecs", vectors / numpy.linalg.norm(vectors, axis=1)[:, None])
    texts = "".join(f"word {row}\tcafé number {row}\n" for row in range(len(vectors)))
    (tmp_path / "texts.tsv").write_text(texts, encoding="utf-8")
    data.write_payloads(tmp_path / "texts.tsv", tmp_path / "payloads.tsv")
    return data.Data(tmp_path / "v.fvecs", tmp_path / "payloads.tsv", SIZE)


def ranked(rows, field, number, writes):
    """All matches in a dictionary that took the upserts, nearest first."""
    stored = {row.id: row for row in rows.rows(range(SIZE + writes))}
    [query] = rows.queries(field, range(number, number + 1))
    matches = [row for row in stored.values() if row.payload.get(field, 0) == query.value]
    matches.sort(key=lambda row: numpy.linalg.norm(row.vector - query.vector))
    return [(row.id, zlib.crc32(row.payload["definition"].encode())) for row in matches]


@pytest.mark.parametrize("field", ["none", "tenth", "thousandth"])
@pytest.mark.parametrize("writes", [0, 10, WRITES])
def test_an_exact_search_of_the_live_rows_has_full_recall(rows, field, writes):
    truth = Truth(rows, WRITES)
    for query in (0, 7, 999):
        assert truth.recall(field, query, writes, ranked(rows, field, query, writes)[:10]) == 1


def test_missing_farther_and_repeated_rows_lower_the_recall(rows):
    truth, best = Truth(rows, WRITES), ranked(rows, "tenth", 3, WRITES)
    assert truth.recall("tenth", 3, WRITES, best[:7]) == 0.7
    assert truth.recall("tenth", 3, WRITES, best[:8] + best[50:52]) == 0.8
    assert truth.recall("tenth", 3, WRITES, best[:1] * 10) == 0.1


def test_a_replaced_payload_and_a_row_outside_the_filter_are_refused(rows):
    truth = Truth(rows, WRITES)
    replaced = [hit for hit in ranked(rows, "none", 0, 0) if hit[0] < WRITES]
    with pytest.raises(Refused, match="another payload"):
        truth.recall("none", 0, WRITES, replaced[:1])
    with pytest.raises(Refused, match="does not match tenth = 4"):
        truth.recall("tenth", 4, 0, ranked(rows, "tenth", 3, 0)[:1])


def test_queries_grouped_by_their_filter_get_their_own_hits():
    queries = [data.Query(number, "tenth", number % 3) for number in range(8)]
    search = by_filter(queries, lambda group: Search(lambda: [at.vector for at in group], list))
    assert search.read(search.run()) == list(range(8))


def test_a_way_is_measured_only_around_the_recalls_at_which_it_contends():
    settings = trial.contenders(
        {
            "scan": [(1.0, 10)],
            "rescored": [(0.9, 500), (0.94, 400), (0.97, 300), (0.985, 200), (0.997, 100)],
            "int8": [(0.85, 2000), (0.92, 1500), (0.96, 1000), (0.97, 700), (0.975, 400)],
        }
    )
    assert sorted(settings) == [
        *(Setting("int8", effort) for effort in (14, 20, 28)),
        *(Setting("rescored", effort) for effort in (20, 28, 40)),
    ]


def turns(system, effort, recalls, speeds):
    return [
        Turn(system.name, "tenth", True, number, Setting("graph", effort), recall, speed)
        for number, (recall, speed) in enumerate(zip(recalls, speeds, strict=True))
    ]


def test_speed_is_interpolated_in_each_round_at_the_recall_of_all_rounds():
    low, high = turns(ZVEC, 10, [0.92, 0.96], [400, 900]), turns(ZVEC, 20, [0.96] * 2, [100] * 2)
    curves = report.Curves(high + low)
    assert curves.speeds(0.95) == pytest.approx([200, 300])
    assert curves.speeds(0.99) == []


def test_the_ratio_is_to_the_best_peer_of_each_round():
    speeds = {VICINAL: [100, 100, 100], QDRANT: [200, 50, 400], ZVEC: [10, 125, 10]}
    assert report.verdict(speeds) == "0.50 (0.25–0.80), **behind** Qdrant Edge"
    assert report.verdict({VICINAL: [30], QDRANT: [], ZVEC: [10]}).endswith(", ahead of zvec")
    close = report.verdict({VICINAL: [9, 11, 12], ZVEC: [10, 10, 10]})
    assert close == "1.10 (0.90–1.20), ahead of zvec in 2 of 3 rounds"
    assert report.verdict({VICINAL: [], ZVEC: [10]}) == "**behind** zvec"


def test_the_page_shows_a_system_that_does_not_reach_a_recall(tmp_path):
    played = turns(VICINAL, 10, [1.0], [3000]) + turns(ZVEC, 10, [0.97], [6000])
    lines = report.section("embedded", [VICINAL, ZVEC], played, tmp_path)
    assert [line for line in lines if line.startswith("| 10 %, under writes")] == [
        "| 10 %, under writes | 3,000 | 6,000 | 0.50 (0.50–0.50), **behind** zvec |",
        "| 10 %, under writes | 3,000 | – (recall 0.970 at most) | – |",
    ]
    assert "zvec" in (tmp_path / "peers" / "embedded-tenth-writes.svg").read_text("utf-8")


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_meter_reads_what_a_process_reads_of_itself():
    program = "import time; sum(range(10**6)); print(time.process_time(), flush=True); input()"
    with subprocess.Popen(
        [sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as child:
        own = float(child.stdout.readline())
        read = Meter(child.pid).at_rest()
        child.stdin.write(b"\n")
        child.stdin.flush()
        usage = os.wait4(child.pid, 0)[2]
    assert own <= read <= usage.ru_utime + usage.ru_stime


def test_wordnet_is_a_data_set_of_ann_with_held_out_queries(tmp_path, random, monkeypatch):
    vectors = random.standard_normal((wordnet.QUERIES + 50, 4), "f4")
    monkeypatch.setattr(wordnet, "VECTORS", tmp_path / "wordnet.fvecs")
    texmex.write(wordnet.VECTORS, vectors)
    [chosen] = datasets.select(["wordnet"], tmp_path, tmp_path)
    files = datasets.prepare(chosen, tmp_path)
    assert chosen.name == "wordnet-cosine"
    assert numpy.array_equal(texmex.read(files.base), vectors[:50])
    assert numpy.array_equal(texmex.read(files.query), vectors[50:])
