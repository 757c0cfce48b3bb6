"""The figures of bin/bench ingest, on values that can be checked by hand."""

import ingest
import pytest
from ann.errors import Refused


def figures(burst):
    return dict.fromkeys(ingest.FIGURES, 1) | {"burst": burst}


def test_builds_are_compared_by_the_median_of_the_ratios_within_rounds():
    pairs = [(60, 10), (100, 50), (30, 10)]
    rounds = [{"this": figures(this), "other": figures(other)} for this, other in pairs]

    assert ingest.lines(rounds)[2] == "| burst, records/s | 60 | 10 | 3.00 (2.00–6.00) |"


def test_one_build_has_no_ratios():
    assert ingest.lines([{"this": figures(7)}])[2] == "| burst, records/s | 7 |"


def test_builds_take_turns_at_going_first():
    class Trial:
        def __init__(self):
            self.order = []

        def run(self, checkout):
            self.order.append(checkout)

    trial = Trial()
    ingest.measure(trial, {"this": "a", "other": "b"}, 3)

    assert "".join(trial.order) == "abbaab"


def test_a_folder_without_a_launcher_is_refused(tmp_path):
    with pytest.raises(Refused, match="expected a checkout"):
        ingest.parse(["--against", str(tmp_path)])
