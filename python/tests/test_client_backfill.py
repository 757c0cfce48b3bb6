"""Backfills of vector fields."""

import pytest
import vicinal


def test_a_backfill_embeds_the_stored_texts(db: vicinal.Database, name: str) -> None:
    rows = {"id": [1, 2], "title": ["A pump"] * 2, "v": [[1.0, 2.0]] * 2}
    films = db.create_collection(name, rows, properties={"vicinal.embedding.w.backfill": "manual"})
    field = {"dimension": 384, "metric": "cosine", "source": "title"}
    films._action("update-schema", changes=[{"op": "add", "path": ["w"], "vector": field}])

    assert films.estimate_backfill("w") == vicinal.BackfillEstimate(rows=2, tokens=4)
    assert films.backfill("w", rate=100) == vicinal.BackfillResult(2, 1, 0, [])
    assert films.estimate_backfill("w").rows == 0
    with pytest.raises(vicinal.InvalidInputError, match="has no source"):
        films.backfill("v")


def test_texts_search_an_incomplete_field_only_by_its_name(db: vicinal.Database, name: str) -> None:
    rows = {"id": [1], "title": ["A pump"], "v": [[1.0, 2.0]]}
    films = db.create_collection(name, rows, properties={"vicinal.embedding.w.backfill": "manual"})
    field = {"dimension": 384, "metric": "cosine", "source": "title"}
    films._action("update-schema", changes=[{"op": "add", "path": ["w"], "vector": field}])
    films._action("update-schema", changes=[{"op": "drop", "path": ["v"]}])

    with pytest.raises(vicinal.InvalidInputError, match="'w' is not complete"):
        films.search(["A pump", "A ship"])
    assert len(films.search(["A pump", "A ship"], field="w")) == 0
