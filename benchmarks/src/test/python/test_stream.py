"""The figures of bin/bench stream, on values that can be checked by hand."""

import argparse

import stream


class Writer:
    """Writes 10,000 records a second, and falls behind at a rate above 6,500."""

    def __init__(self):
        self.ways = []

    def run(self, command, way, index, dimension, amount, seconds=None):
        self.ways.append(way)
        if command == "write":
            return {"nanos": amount * 100_000}
        return {"millis": [100, 300, 200] * 3 if amount <= 6500 else list(range(0, 900, 100))}


def test_a_rate_is_held_if_all_records_come_and_their_ages_do_not_grow():
    assert stream.is_held([900, 100, 500, 500, 200, 1200], 6)
    assert not stream.is_held([900, 100, 500, 500, 200, 1300], 6)
    assert not stream.is_held([], 6)


def test_a_turn_is_sized_by_the_raw_writer_and_each_way_goes_first_once():
    writer = Writer()

    cell = stream.throughput(writer, "default", 128, argparse.Namespace(rounds=3, turn_ms=2000))

    assert (cell["records"], cell["exactly-once"]) == (20_000, [10_000] * 3)
    assert writer.ways[-9::3] == list(stream.WAYS)


def test_rates_are_lowered_until_one_is_held_and_those_that_are_not_have_no_ages():
    cell = {"index": "default", "dimension": 128, "exactly-once": [10_000]}

    tried = stream.freshness(Writer(), cell, "exactly-once", argparse.Namespace(rates=[1000, 10_000], rate_seconds=6))

    assert stream.freshness_table([tried])[2:] == ["| default | exactly once | 1,000 | yes | 200 | 300 |",
                                                   "| default | exactly once | 6,000 | the highest | 200 | 300 |",
                                                   "| default | exactly once | 8,000 | no | – | – |",
                                                   "| default | exactly once | 10,000 | no | – | – |"]


def test_ways_are_compared_within_a_round():
    cell = {"index": "cheapest", "dimension": 384, "records": 5000, "discarding": 9000,
            "raw": [100, 400, 200], "at-least-once": [90, 200, 120], "exactly-once": [45, 200, 108]}

    assert stream.throughput_table([cell])[2] == (
        "| cheapest | 384 | 5,000 | 200 | 120 | 108 | 9,000 | 0.60 (0.50–0.90) | 0.90 (0.50–1.00) | 0.013 |")
