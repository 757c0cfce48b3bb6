"""Reranking, by an endpoint that prefers the texts that are as long as the query."""

import length_reranker
import pytest
import vicinal
from client_node import Node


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


@pytest.mark.slow  # Starts a node.
def test_hits_come_in_the_order_of_the_model(tmp_path):
    rows = [{"id": n, "body": "ox" + "!" * n, "vector": [1.0, n]} for n in range(9)]
    with (
        length_reranker.serving(tmp_path) as folder,
        Node(tmp_path, f"reranking.models={folder.parent}") as node,
        vicinal.connect(node.uri) as db,
    ):
        notes = db.create_collection("notes", rows, text={"body": "standard"})
        rerank = vicinal.Rerank("lengths", "body", min_score=10)

        words = notes.search(vicinal.Match("ox zzz"), rerank=rerank)
        hybrid = notes.hybrid_search({"body": "ox zz", "vector": [1, 0]}, rerank=rerank)

    assert [(hit["id"], hit["_distance"]) for hit in words] == [(4, -10)]
    assert [(hit["id"], hit["_score"]) for hit in hybrid] == [(3, 10)]
