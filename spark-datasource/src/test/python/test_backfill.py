"""The example that gives a collection the vectors of a new model while others write to it."""

import json
import runpy

import pyarrow as pa
import pytest
from pyarrow import flight

from processes import ROOT

EXAMPLE = runpy.run_path(str(ROOT / "examples/flink-search/src/main/python/backfill.py"))
backfill, vectors, write = EXAMPLE["backfill"], EXAMPLE["vectors"], EXAMPLE["write"]


def documents(ids, text, version, green, green_model):
    rows = len(ids)
    return pa.table({
        "id": ids, "text": [text] * rows, "version": [version] * rows, "blue": vectors([[1, 0]] * rows),
        "green": vectors([green] * rows), "green_model": pa.array([green_model] * rows, pa.string())})


def test_a_backfill_neither_undoes_changes_nor_brings_back_what_was_deleted(spark, node):
    with flight.connect(node) as client:
        list(client.do_action(("create-collection", json.dumps({
            "name": "two_models", "versionField": "version",
            "vectors": {"blue": {"dimension": 2, "metric": "cosine"}, "green": {"dimension": 3, "metric": "cosine"}},
            "attributes": {"text": "string", "version": "int64", "green_model": "string"}}).encode())))
        write(client, "two_models", documents([1, 2, 3], "boat", 1, [0.0, 0.0, 1.0], None))
        with pytest.raises(pa.ArrowException, match="green"):
            write(client, "two_models", documents([4], "boat", 1, [1.0], None))
    changed = documents([2], "a ship", 2, [6.0, 0.0, 0.0], "new")
    deleted = pa.table({"_op": pa.array([1], pa.int8()), "id": [3]})

    def embed_while_the_live_job_writes(texts):
        with flight.connect(node) as live:
            write(live, "two_models", changed)
            write(live, "two_models", deleted)
        return [[len(text), 0, 0] for text in texts]

    assert backfill(spark, node, "two_models", "green", "new", embed_while_the_live_job_writes) == 3

    found = spark.sql("SELECT id, text, blue, green, green_model FROM vec.two_models ORDER BY id").collect()
    assert [tuple(row) for row in found] == [
        (1, "boat", [1, 0], [4, 0, 0], "new"), (2, "a ship", [1, 0], [6, 0, 0], "new")]
    assert backfill(spark, node, "two_models", "green", "new", embed_while_the_live_job_writes) == 0
