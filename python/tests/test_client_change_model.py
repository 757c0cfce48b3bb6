"""A change from vectors that the caller computes to the node's built-in model."""

import numpy as np
import pytest
import vicinal

MODEL = "all-MiniLM-L6-v2"


def test_texts_follow_the_switch_and_own_vectors_stay(db: vicinal.Database, name: str) -> None:
    rows = [
        {"id": 1, "title": "A bank robbery", "vector": [1.0, 0.0]},
        {"id": 2, "title": "A desert planet", "vector": [0.0, 1.0]},
    ]
    films = db.create_collection(name, rows)
    with pytest.raises(vicinal.InvalidInputError, match="'source'"):
        films.change_model(MODEL)
    assert films.change_model(MODEL, source="title", mode="estimate").texts == 2

    report = films.change_model(MODEL, source="title", min_overlap=0.5)
    assert (report.active_field, report.overlap) == ("vector_2", 1)
    found = films.search(["A desert planet", "A bank robbery"], 1).to_list()
    assert [row["id"] for row in found] == [2, 1]
    assert [row["_distance"] for row in found] == pytest.approx([0, 0], abs=0.05)
    films.upsert(np.array([[-1, 0]], np.float32), ids=[3])
    assert [row["id"] for row in films.search([-1.0, 0.0], 1)] == [3]

    assert films.change_model(mode="undo").active_field == "vector"
    with pytest.raises(vicinal.InvalidInputError, match="names no model"):
        films.search(["sand dunes"])

    films.change_model(MODEL)
    films.drop_columns(["vector"])
    films.upsert([{"id": 4, "title": "A white whale"}], embed="title")
    assert [row["id"] for row in films.search(["A white whale"], 1)] == [4]
    with pytest.raises(vicinal.InvalidInputError, match="model was changed"):
        films.search(np.ones(384, np.float32))
