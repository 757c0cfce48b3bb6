"""One query, which is an action, gets what the same query gets in a stream."""

import datetime
import decimal

import numpy as np
import pyarrow as pa
import pytest
import vicinal
from vicinal import _search

SEED = 5
VECTORS = np.random.default_rng(SEED).random((6, 3))
PLAIN = pa.table({"id": range(6), "v": pa.array(VECTORS.tolist(), pa.list_(pa.float32(), 3))})
DECLARED = pa.table(
    {
        "_rank": ["x", None, "é", "", "y", "x"],
        "v": pa.array(VECTORS.tolist(), pa.list_(pa.float64(), 3)),
        "shop": pa.array([1, 1, 2, 2, 3, 3], pa.int16()),
        "name": list("abcdef"),
        "price": [decimal.Decimal("1.50"), None] * 3,
        "at": [None, datetime.datetime(2020, 1, 2, tzinfo=datetime.timezone.utc)] * 3,
        "tags": [["a", None], None, []] * 2,
        "maker": [{"born": 1}, None, {"born": None}] * 2,
    }
)
QUERY = [0.5, 0.25, 1]


@pytest.fixture(scope="module")
def collections(db):
    made = {
        "plain": db.create_collection("single_plain", PLAIN),
        "declared": db.create_collection("single_declared", DECLARED, key=["name", "shop"]),
    }
    yield made
    for each in made.values():
        db.drop_collection(each.name)


def outcome(collection, query, options):
    try:
        table = collection.search(query, **options).to_arrow()
    except vicinal.VicinalError as error:
        return type(error), error.code, str(error)
    table.validate(full=True)
    return table.schema.to_string(truncate_metadata=False), table.to_pylist()


@pytest.mark.parametrize("kind", ["plain", "declared"])
@pytest.mark.parametrize(
    ("query", "options"),
    [
        (QUERY, {}),
        (np.array([QUERY]), {"k": 2, "offset": 1, "exact": True}),
        (np.array(QUERY * 2, ">f4")[::2], {"columns": ["v"]}),
        (QUERY, {"columns": []}),
        (QUERY, {"filter": "FALSE"}),
        (QUERY, {"group_by": "shop", "k": 2}),
        (QUERY, {"columns": ["absent"]}),
        (QUERY, {"k": "many"}),
        (QUERY, {"field": "absent"}),
        ([1, 2], {}),
        ([1, 2, np.nan], {}),
        ([0, 0, 0], {}),
        ("a text", {}),
        ({1: 0.5}, {}),
    ],
)
def test_results_and_errors_are_those_of_a_stream(collections, monkeypatch, kind, query, options):
    with monkeypatch.context() as patch:
        patch.delattr(_search.Search, "_exchange")
        single = outcome(collections[kind], query, options)
    monkeypatch.setattr(_search.Search, "_packed", lambda *_: None)
    assert single == outcome(collections[kind], query, options)


def test_a_node_without_the_action_is_asked_for_it_once(node, collections, monkeypatch):
    expected = outcome(collections["declared"], QUERY, {})
    monkeypatch.setattr(_search, "_ACTION", "search-of-a-later-release")
    with vicinal.connect(node.uri) as db:
        assert outcome(db["single_declared"], QUERY, {}) == expected
        monkeypatch.delattr(_search.Search, "_ask")
        assert outcome(db["single_declared"], QUERY, {}) == expected


def test_a_lost_answer_is_asked_for_again(proxy, collections):
    with vicinal.connect(proxy.uri) as db:
        plain = db["single_plain"]
        proxy.cut_at(b'"answered":1')
        assert (plain.search(VECTORS[4], 1)[0]["id"], proxy.cuts) == (4, 1)
