"""Reranking, by an endpoint that prefers the texts that are as long as the query."""

import pytest
import vicinal
from vicinal.spark import search


def test_every_kind_of_search_sends_its_reranking(db, name):
    rows = [{"id": 1, "body": "ox", "vector": [1.0, 0.0]}]
    notes = db.create_collection(name, rows, text={"body": "standard"})
    rerank = vicinal.Rerank("absent", "body", query="ox", candidates=10, min_score=0)

    with pytest.raises(vicinal.VicinalError, match="lacks the reranking model 'absent'"):
        notes.search([1, 0], rerank=rerank)
    with pytest.raises(vicinal.VicinalError, match="lacks the reranking model 'absent'"):
        notes.hybrid_search({"body": "ox", "vector": [1, 0]}, rerank=rerank)
    with pytest.raises(vicinal.VicinalError, match="lacks the reranking model 'absent'"):
        notes.search([1, 0], 1, mmr=0.5, rerank=vicinal.Rerank("absent", "body", query="ox"))
    with pytest.raises(vicinal.InvalidInputError, match="expected a Rerank"):
        notes.search([1, 0], rerank="absent")


@pytest.fixture
def notes(db, name):
    """The text of the record n has n + 2 characters."""
    rows = [{"id": n, "body": "ox" + "!" * n, "vector": [1.0, n]} for n in range(9)]
    return db.create_collection(name, rows, text={"body": "standard"})


def test_hits_come_in_the_order_of_the_model(notes):
    rerank = vicinal.Rerank("lengths", "body", min_score=10)

    words = notes.search(vicinal.Match("ox zzz"), rerank=rerank)
    hybrid = notes.hybrid_search({"body": "ox zz", "vector": [1, 0]}, rerank=rerank)

    assert [(hit["id"], hit["_distance"]) for hit in words] == [(4, -10)]
    assert [(hit["id"], hit["_score"]) for hit in hybrid] == [(3, 10)]


def test_each_vector_of_a_batch_has_its_own_text(notes):
    rerank = vicinal.Rerank("lengths", "body", query=["four", "seven.."])

    assert [hit["id"] for hit in notes.search([[1, 0], [1, 0]], 1, rerank=rerank)] == [2, 5]
    with pytest.raises(vicinal.InvalidInputError, match="2 texts to rerank by for 1 query"):
        notes.search([1, 0], 1, rerank=rerank)
    with pytest.raises(vicinal.InvalidInputError, match="query 1 has no text"):
        notes.search([[1, 0], [1, 0]], rerank=vicinal.Rerank("lengths", "body", query=["a", " "]))


def test_a_join_without_the_jar_reranks_by_the_text_of_each_row(jarless, node, notes):
    queries = jarless.sql(
        "SELECT n, words, IF(n = 4, NULL, array(1F, 0F)) AS q FROM VALUES"
        " (0, 'four'), (1, NULL), (2, 'nine.....'), (3, ' '), (4, 'lost') AS t(n, words)"
    )
    rerank = vicinal.Rerank("lengths", "body", candidates=5)
    options = {"uri": node.uri, "k": 1, "left_outer": True, "query_text": "words"}

    joined = search(queries, notes.name, "q", rerank=rerank, **options).collect()

    found = {row.n: (row.id, row._distance) for row in joined}
    assert found == {0: (2, -10), 2: (4, -7), **dict.fromkeys([1, 3, 4], (None, None))}
    with pytest.raises(vicinal.InvalidInputError, match="pass a Rerank"):
        search(queries, notes.name, "q", **options)


def test_a_batch_of_texts_is_reranked_by_these_texts_unless_a_query_is_given(db, name):
    rows = [{"id": n, "body": "ox" + "!" * n} for n in range(9)]
    notes = db.create_collection(name, rows, embed="body")

    def best(**query):
        rerank = vicinal.Rerank("lengths", "body", **query)
        return [hit["id"] for hit in notes.search(["four", "seven.."], 1, rerank=rerank)]

    assert best() == [2, 5]
    assert best(query="six...") == [4, 4]
