"""The calls of a collection, against the answers of NumPy and pandas."""

import datetime as dt
import json
import urllib.request
import uuid
from concurrent.futures import ThreadPoolExecutor

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
import vicinal
from client_node import example
from vicinal._connection import Connection

RANDOM = np.random.default_rng(1)
MATRIX = RANDOM.random((200, 4), np.float32)
QUERIES = RANDOM.random((75, 4))
FRAME = pd.DataFrame({"id": range(200), "year": RANDOM.integers(0, 9, 200), "plot": list(MATRIX)})


def nearest(query, k, allowed=True):
    return np.argsort(np.where(allowed, np.linalg.norm(MATRIX - query, axis=1), np.inf))[
        :k
    ].tolist()


def ids(result):
    return result["id"].to_pylist()


@pytest.fixture(scope="module")
def fixed(db):
    return db.create_collection("fixed", FRAME, metric="euclidean", shards=2)


@pytest.fixture
def films(db, name):
    return db.create_collection(name, FRAME[:5], shards=2)


@pytest.mark.parametrize("form", [list, tuple, np.array, pd.Series, pl.Series, pa.array])
def test_one_query(fixed, form):
    found = fixed.search(form(QUERIES[0]), np.int64(5), filter="year > 3", exact=True)
    assert ids(found) == nearest(QUERIES[0], 5, FRAME.year > 3)
    assert list(found[0]) == ["_distance", "id", "year"]
    assert found[-1]["_distance"] == pytest.approx(
        np.linalg.norm(MATRIX[ids(found)[4]] - QUERIES[0])
    )


@pytest.mark.parametrize("form", [list, np.array, pd.Series, pl.Series, pa.array])
def test_many_queries_with_a_filter_each(fixed, small_batches, form):
    filters = [f"year = {row % 10}" for row in range(len(QUERIES))]
    found = fixed.search(form(QUERIES.tolist()), 2, filter=filters, exact=True, columns=[])
    assert [(row["_query"], row["_rank"], row["id"]) for row in found] == [
        (row, rank, key)
        for row, query in enumerate(QUERIES)
        for rank, key in enumerate(nearest(query, 2, FRAME.year == row % 10))
        if row % 10 != 9
    ]


def test_a_search_can_be_read_in_pieces_and_abandoned(fixed, small_batches):
    pieces = fixed.search_batches(QUERIES, 1, exact=True)
    assert [key for piece in pieces for key in ids(piece)] == [nearest(q, 1)[0] for q in QUERIES]
    assert next(fixed.search_batches(QUERIES))[0]["_query"] == 0
    assert ids(fixed.search(QUERIES[:0])) == ids(fixed.search([])) == []


def test_the_options_of_a_search(fixed):
    query = MATRIX[0]
    assert ids(fixed.search(query, 2, offset=3, exact=True)) == nearest(query, 5)[3:]
    assert ids(fixed.search(fixed.get(0)["plot"][0], max_distance=0.001, ef=200)) == [0]
    assert ids(fixed.search(query, 3, mmr=1, exact=True)) == nearest(query, 3)
    assert ids(fixed.search(query, 3, mmr=0, exact=True)) != nearest(query, 3)
    groups = fixed.search(query, 3, group_by="year", group_size=2, recall_target=0.9).to_pandas()
    assert groups.year.value_counts().tolist() == [2, 2, 2]
    assert ids(fixed.recommend([0], k=3, exact=True)) == nearest(query, 4)[1:]


@pytest.mark.parametrize(
    ("query", "options", "code", "message"),
    [
        ([1, 2], {}, "INVALID_VECTOR", "^query 0.*dimension 2; expected 4$"),
        ([*QUERIES, [1.0], *QUERIES], {}, "INVALID_VECTOR", "^query 75"),
        (QUERIES, {"filter": "year >"}, "INVALID_FILTER", "expected a literal"),
        (QUERIES, {"columns": ["yaer"]}, "UNKNOWN_FIELD", "yaer.*year"),
        (QUERIES, {"filter": ["TRUE"]}, "INVALID_ARGUMENT", "1 filters for 75"),
        (QUERIES, {"filter": {"year": 1}}, "INVALID_FILTER", "dict; expected SQL text"),
        (QUERIES, {"limit": 3}, "INVALID_ARGUMENT", "'limit'.*'k', 'filter'"),
        (7, {}, "INVALID_ARGUMENT", "recommend"),
        (FRAME, {}, "INVALID_ARGUMENT", "one column"),
    ],
)
def test_a_bad_search_says_why(fixed, small_batches, query, options, code, message):
    with pytest.raises(vicinal.InvalidInputError, match=message) as raised:
        fixed.search(query, **options)
    assert raised.value.code == code


@pytest.mark.parametrize("filter", [pl.col("year") > 3, FRAME.year > 3])
def test_the_filter_of_a_frame_is_refused(fixed, filter):
    for call in (
        lambda: fixed.count(filter),
        lambda: fixed.scan(filter),
        lambda: next(fixed.pages(filter)),
        lambda: fixed.facets("year", filter=filter),
        lambda: fixed.search(QUERIES[0], filter=filter),
        lambda: fixed.hybrid_search({"plot": QUERIES[0]}, filter=filter),
        lambda: fixed.update({"year": 1}, filter=filter),
        lambda: fixed.delete(filter=filter),
    ):
        with pytest.raises(vicinal.InvalidInputError, match="SQL text"):
            call()


def test_an_update_needs_a_column(fixed):
    with pytest.raises(vicinal.InvalidInputError, match="one column or more"):
        fixed.update({}, filter="TRUE")


def test_sparse_and_hybrid_search(db, name):
    words = {"indices": [7, 30], "values": [0.1, 2]}
    rows = [{"id": 1, "vector": [1, 0]}, {"id": 2, "vector": [0, 1], "words": words}]
    notes = db.create_collection(name, rows, types={"words": "sparse"})
    assert ids(notes.search(words)) == [2]
    found = notes.hybrid_search({"vector": np.array([1, 0]), "words": words}, weights={"words": 2})
    assert found["_score"].to_pylist() == pytest.approx([1 / 62 + 2 / 61, 1 / 61])


def test_reads(fixed):
    assert fixed.count() == 200
    assert fixed.count("year = 3") == (FRAME.year == 3).sum()
    assert sorted(ids(fixed.scan("year = 3"))) == FRAME.id[FRAME.year == 3].tolist()
    assert ids(fixed.get(np.arange(4200)[::-1])) == list(range(200))[::-1]
    assert ids(fixed.get([])) == ids(fixed.scan(limit=0)) == []
    assert duckdb.from_arrow(fixed.scan()).sum("year").fetchall() == [(FRAME.year.sum(),)]
    assert repr(fixed.get([7], columns=["id", "year"])) == f"id  year\n7   {FRAME.year[7]}\n(1 row)"


def test_a_patch_changes_only_what_each_record_names(films):
    films.add_columns({"note": pa.string()})
    films.patch(pd.DataFrame({"id": [0, 1, 2, 99], "Note": "old", "year": 5}))
    films.patch([{"id": 0, "YEAR": 6}, {"id": 1, "note": "new"}, {"id": 2, "note": None}])
    found = films.get([0, 1, 2, 99])
    assert [(row["year"], row["note"]) for row in found] == [(6, "old"), (5, "new"), (5, None)]
    assert found["plot"].to_pylist() == MATRIX[:3].tolist()


def test_merges_fill_a_record_in_either_order(db, name):
    optional = {"v": vicinal.Vector(nullable=True)}
    made = db.create_collection(name, [{"id": 0, "v": [1.0, 0.0], "price": 1}], vectors=optional)
    made.merge([{"id": 1, "price": 5}, {"id": 2, "v": [0.0, 1.0]}])
    with made.transaction() as transaction:
        transaction.merge([{"id": 1, "v": [1.0, 1.0]}, {"id": 2, "price": 6}])
    found = made.get([1, 2])
    assert found["v"].to_pylist() == [[1, 1], [0, 1]]
    assert found["price"].to_pylist() == [5, 6]


def test_a_commit_has_properties_and_its_moment_reads_the_present(db, name):
    made = db.create_collection(name, [{"id": 0, "v": [1.0, 0.0]}])
    made.create_snapshot("old")
    with made.transaction(writer="w", number=3, properties={"day": "monday"}) as transaction:
        transaction.upsert([{"id": 1, "v": [1.0, 1.0]}])
    last = made.last_commit("w")
    assert (last.number, last.properties) == (3, {"day": "monday"})
    moment = last.committed_at.isoformat()
    assert made.at(moment).count() == 2
    made.delete([0, 1])
    with pytest.warns(UserWarning, match="reads the snapshot 'old'"):
        assert made.at(moment).count() == 1


def test_a_backfill_does_not_revive_what_was_deleted_with_a_version(db, name):
    rows = [{"id": key, "v": [1.0, 0.0], "at": 2} for key in range(4)]
    remembering = {"tombstone-retention": "P1D"}
    made = db.create_collection(name, rows, version_field="at", properties=remembering)
    assert made.delete([0, 1], version=[3, 1]).deleted == 1
    with made.transaction() as transaction:
        transaction.delete([2], version=2)
    made.upsert(rows)
    assert sorted(made.scan()["id"].to_pylist()) == [1, 3]
    with pytest.raises(vicinal.InvalidInputError, match="1 versions for 2 keys"):
        made.delete([0, 1], version=[3])


def test_a_matrix_and_the_options_of_a_new_collection(db, name):
    options = vicinal.Vector(metric="dot", m=8, ef_search=20, nullable=True)
    made = db.create_collection(name, np.eye(3, dtype=np.uint8), vectors={"v": options})
    made.upsert(2 * np.eye(3)[:1], ids=[7])
    assert [tuple(row.values()) for row in made.search([1, 0, 0], 2)] == [(-2, 7), (-1, 0)]
    field = made.describe()["collection"]["vectors"]["v"]
    assert (field["hnsw"]["m"], field["hnsw"]["efSearch"], field["nullable"]) == (8, 20, True)


def test_composite_keys_and_literals(db, name):
    moment = dt.datetime(2026, 1, 2, 3, tzinfo=dt.timezone(dt.timedelta(hours=2)))
    keys = [("x' OR TRUE \\", uuid.UUID(int=1), moment), ("b", uuid.UUID(int=2), moment)]
    index = pd.MultiIndex.from_tuples(keys, names=["doc", "uid", "at"])
    made = db.create_collection(name, pd.DataFrame({"v": [[1.0]] * 2}, index), key=index.names)
    doc, uid, at = map(vicinal.literal, keys[0])
    assert made.count(f"doc = {doc} AND uid = {uid} AND at = {at}") == 1
    assert made.count(f"doc IN {vicinal.literal(['b', 'c'])}") == 1
    assert made.get(keys[1])[0]["doc"] == made.recommend(keys[:1])[0]["doc"] == "b"
    assert made.upsert(np.ones((2, 1)), ids=keys).upserted == 2
    assert made.delete(keys[:1]).deleted == made.delete(made.scan()).deleted == 1


@pytest.mark.parametrize(
    "arguments",
    [{}, {"filter": ""}, {"filter": " "}, {"ids": "year = 1"}, {"ids": [1], "filter": "TRUE"}],
)
def test_an_unclear_delete_deletes_nothing(fixed, arguments):
    with pytest.raises(vicinal.InvalidInputError, match="filter"):
        fixed.delete(**arguments)
    assert (fixed.delete([]).deleted, fixed.count()) == (0, 200)


def test_a_collection_is_replaced_whole_or_not_at_all(db, name, films):
    with pytest.raises(vicinal.AlreadyExistsError, match="if_exists"):
        db.create_collection(name, FRAME)
    with pytest.raises(vicinal.InvalidInputError, match="row 200"):
        db.create_collection(name, [FRAME, FRAME.assign(year=0.5)], if_exists="replace")
    assert db.create_collection(name, FRAME, if_exists="open").count() == 5
    db.create_collection(name, FRAME, if_exists="replace")
    assert (films.count(), name in list(db)) == (200, True)
    db.drop_collection(name)
    with pytest.raises(vicinal.NotFoundError, match=name):
        db[name]


def test_a_failed_upsert_tells_the_row_and_what_was_written(films, small_batches):
    with pytest.raises(vicinal.InvalidInputError, match="record 34 in row 34, column") as raised:
        films.upsert(FRAME.assign(year=np.where(FRAME.id == 34, 0.5, 1)))
    assert raised.value.written == films.count() == 30


def test_an_error_of_the_callers_iterator_stays_its_own(films):
    def frames():
        yield FRAME
        raise FileNotFoundError("part-2")

    with pytest.raises(FileNotFoundError, match="first 200 rows were written"):
        films.upsert(frames())


def test_snapshots(db, name, films):
    films.flush()
    snapshot = films.create_snapshot("monday", keep_for=dt.timedelta(days=7))
    assert snapshot.expires_at - snapshot.created_at == dt.timedelta(days=7)
    assert films.list_snapshots() == [snapshot]
    films.delete(range(3))
    assert (films.count(), films.at(snapshot).count()) == (2, 5)
    assert db.restore(f"{name}@monday", name, replace=True).count() == 5
    films.delete_snapshot("monday")
    with pytest.raises(vicinal.NotFoundError):
        films.at("monday")


def test_a_transaction_is_all_or_nothing(films, small_batches):
    with pytest.raises(KeyError), films.transaction() as transaction:
        transaction.delete([3])
        raise KeyError
    with films.transaction() as transaction:
        transaction.upsert(FRAME[5:7])
        transaction.delete([0, 6])
        transaction.patch({"id": 5, "year": 99})
        with pytest.raises(vicinal.InvalidInputError, match="record 15"):
            transaction.upsert(FRAME.assign(year=np.where(FRAME.id == 15, 0.5, 1)))
        assert sorted(ids(films.scan())) == [0, 1, 2, 3, 4]
    assert (sorted(ids(films.scan())), films.count("year = 99")) == ([1, 2, 3, 4, 5], 1)
    with pytest.raises(vicinal.InvalidInputError, match="has ended"):
        transaction.delete([1])
    films.add_columns({"note": "string"})  # A staged batch that was left would block this.


@pytest.mark.parametrize("key", ["id", ["year", "id"]])
def test_a_transaction_deletes_what_a_scan_finds(db, name, key):
    films = db.create_collection(name, FRAME[:5], key=key)
    with films.transaction() as transaction:
        for filter in ("id > 1", "FALSE"):
            transaction.delete(films.scan(filter, columns=[]))
    assert sorted(ids(films.scan())) == [0, 1]


def test_a_numbered_transaction_is_applied_once(films):
    for rows, replayed in ((FRAME[7:9], False), (FRAME, True)):
        with films.transaction(writer="nightly", number=3, replace=True) as transaction:
            transaction.upsert(rows)
        assert (transaction.result.replayed, films.count()) == (replayed, 2)
    assert films.last_committed("nightly") == 3


@pytest.mark.parametrize("shards", [1, 2])
def test_a_transaction_whose_shared_number_is_taken_still_commits(db, name, monkeypatch, shards):
    monkeypatch.setattr("vicinal._transaction.SHARED_WRITERS", ["only"])
    films = db.create_collection(name, FRAME[:3], shards=shards)
    ours, theirs = films.transaction(), films.transaction()
    ours.delete([0])
    theirs.delete([1])
    commit = ours._commit

    def overtaken(claim):
        if theirs.result is None:
            theirs.commit()
        return commit(claim)

    monkeypatch.setattr(ours, "_commit", overtaken)
    assert ours.commit() == theirs.result == vicinal.WriteResult(deleted=1)
    assert ids(films.scan()) == [2]


def test_threads_get_their_own_answers_and_errors(fixed):
    def search(row):
        with pytest.raises(vicinal.InvalidInputError) as raised:
            fixed.count("nothing = 1" if row % 2 else "(")
        return raised.value.code, ids(fixed.search(MATRIX[row], 1, exact=True))

    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(search, range(20))) == [
            ("UNKNOWN_FIELD" if row % 2 else "INVALID_FILTER", [row]) for row in range(20)
        ]


@pytest.mark.parametrize("wanted", [True, False])
def test_long_calls_show_their_progress(node, films, monkeypatch, capsys, wanted):
    monkeypatch.setattr("vicinal._progress.DELAY_SECONDS", 0)
    watched = vicinal.connect(node.uri, progress=wanted, consistency="linearizable")[films.name]
    watched.upsert(FRAME)
    watched.search(QUERIES)
    watched.scan()
    shown = capsys.readouterr().err
    assert {bar in shown for bar in ("writing: 100%", "searching: 100%", "reading: 200")} == {
        wanted
    }


def test_the_readme_goes_from_a_frame_to_a_search(node, capsys):
    program = example("README.md", "create_collection")
    exec(program.replace('local("data")', f"connect({node.uri!r})"), {})
    assert "Alien" in capsys.readouterr().out


def test_pages_and_order(fixed):
    order = [("year", "descending")]
    expected = FRAME.sort_values(["year", "id"], ascending=[False, True]).id.tolist()
    pages = list(fixed.pages(size=70, order_by=order))
    assert list(map(ids, pages)) == [expected[:70], expected[70:140], expected[140:]]
    assert ids(next(fixed.pages(order_by=order, cursor=pages[0].cursor))) == expected[70:]
    assert ids(fixed.scan(order_by=order, limit=7)) == expected[:7]
    assert ids(fixed.scan(order_by=order)) == expected
    for cursor in ("altered", pages[0].cursor):
        with pytest.raises(vicinal.InvalidInputError, match="cursor"):
            next(fixed.pages(cursor=cursor))


@pytest.mark.parametrize(("chosen", "sent"), [(None, "linearizable"), ("any", "any")])
def test_the_first_page_waits_for_a_replica_that_lags(node, fixed, monkeypatch, chosen, sent):
    with vicinal.connect(node.uri, timeout=120, consistency=chosen) as db:
        table, levels = db._connection.table, []

        def spied(kind, **ticket):
            levels.append(ticket["read"]["consistency"])
            return table(kind, **ticket)

        monkeypatch.setattr(db._connection, "table", spied)
        assert len(next(db.collection(fixed.name).pages(size=2))) == 2
    assert levels == [sent]


def test_facets(fixed):
    counts = FRAME.year[:50].value_counts().to_dict()
    assert fixed.facets("year", filter="id < 50") == {"year": vicinal.Facet(counts, len(counts), 0)}


def test_update_and_delete_by_filter(films):
    assert films.update({"Year": None, "plot": np.ones(4)}, filter="id < 2").upserted == 2
    assert films.get(1)[0] == {"id": 1, "year": None, "plot": [1, 1, 1, 1]}
    assert films.delete(filter="year IS NULL").deleted == 2
    assert films.delete(filter="TRUE").deleted == 3


@pytest.mark.parametrize("query", ["a heist", ["a heist"]])
def test_a_text_needs_a_model(fixed, query):
    with pytest.raises(vicinal.InvalidInputError, match="model"):
        fixed.search(query)


@pytest.mark.slow
def test_search_by_text(db, name):
    model = {"embedding.v.model": "all-MiniLM-L6-v2"}
    texts = db.create_collection(name, vectors={"v": 384}, properties=model)
    texts.upsert(texts.embed(["a bank robbery", "a voyage to Mars"]), ids=[1, 2])
    assert ids(texts.search("stealing money", 1)) == [1]
    assert texts.search("a heist").to_list() == texts.search(texts.embed("a heist")[0]).to_list()
    assert ids(texts.search(pd.Series(["space travel", "thieves"]), 1)) == [2, 1]


@pytest.fixture(scope="module")
def switch(node, db):
    """Points the alias 'current' at a collection whose only record has its number as the id."""
    for number, model in enumerate(["all-MiniLM-L6-v2", "all-MiniLM-L6-v2", "e5"]):
        record = {"id": [number], "v": np.ones((1, 384)), "w": [[1.0]]}
        properties = {"embedding.v.model": model}
        db.create_collection(f"model-{number}", record, vectors=["v", "w"], properties=properties)

    def to(number):
        body = json.dumps({"alias": "current", "collection": f"model-{number}"}).encode()
        urllib.request.urlopen(f"{node.rest}/v1/aliases", body, timeout=120).close()

    return to


@pytest.mark.parametrize(
    "call",
    [
        lambda c: c.search(["a heist"], 1, field="v"),
        lambda c: c.hybrid_search({"v": "a heist", "w": [1.0]}, 1),
    ],
    ids=["batch", "hybrid"],
)
def test_texts_are_not_searched_among_vectors_of_another_model(db, switch, monkeypatch, call):
    action, later = Connection.action, [1, 2]

    def switching(self, name, *arguments, **body):
        answer = action(self, name, *arguments, **body)
        if name == "embed":
            switch(later.pop(0))
        return answer

    switch(0)
    monkeypatch.setattr(Connection, "action", switching)
    assert ids(call(db["current"])) == [1]
    with pytest.raises(vicinal.ConflictError, match="'all-MiniLM-L6-v2' to 'e5'"):
        call(db["current"])


def test_embed_does_not_mix_the_vectors_of_two_models(db, switch, monkeypatch):
    action = Connection.action

    def switching(self, name, *arguments, **body):
        answer = action(self, name, *arguments, **body)
        if body.get("texts") == ["last"]:
            switch(2)
        return answer

    switch(0)
    monkeypatch.setattr("vicinal._embedding._MAX_TEXTS", 1)
    monkeypatch.setattr(Connection, "action", switching)
    with pytest.raises(vicinal.ConflictError, match="during the call"):
        db["current"].embed(["first", "last"], field="v")


def test_a_stream_of_texts_stays_with_its_collection(db, switch, small_batches):
    switch(0)
    stream = db["current"].search_batches(["a heist"] * 60, 1, field="v")
    found = ids(next(stream))
    switch(2)
    assert found + [each for batch in stream for each in ids(batch)] == [0] * 60


def test_the_examples_of_the_manual(node, db):
    db.drop_collection("films", missing_ok=True)
    names = {}
    for word in ("import pandas", ".upsert(frame)\nfilms", "search_batches", ".pages(", "as tx"):
        block = example("docs/python/client.md", word)
        exec(block.replace("grpc://127.0.0.1:8741", node.uri), names)
    assert sorted(ids(names["films"].scan())) == [1, 2]
    db.drop_collection("films")
