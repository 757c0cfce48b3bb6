"""A sample of `bin/torture site`: each event of the source table once, and two restarts."""

import os

import pytest
from cdc_site.build import Build
from cdc_site.pipelines import PIPELINES
from cdc_site.trial import run


@pytest.mark.slow  # TableEventsTest and Flink's LackingValuesTest send the same events of a table.
def test_each_collection_comes_to_equal_its_table(tmp_path):
    seed = int(os.environ.get("VICINAL_SEED", "20261231"))
    print(f"VICINAL_SEED={seed} repeats the changes; the logs are in {tmp_path}")

    remedies = run(Build(), tmp_path, list(PIPELINES), seed, rounds=3, victims=["node", "ingest"])

    assert remedies["flink-sql"] == {"unavailable value"}
    for pipeline in ("ingest", "connect", "flink"):
        assert remedies[pipeline] == {"absent record", "renamed text", "truncate"}
