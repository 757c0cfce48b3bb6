"""Changes of the embedding model."""

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import numpy as np
import pytest
import vicinal
from client_node import Node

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


class LengthEndpoint(BaseHTTPRequestHandler):
    """Texts of one length get one vector."""

    def do_POST(self) -> None:
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        self.send_response(200)
        self.end_headers()
        vectors = [{"embedding": [10, len(text)]} for text in texts]
        self.wfile.write(json.dumps({"data": vectors}).encode())


@pytest.fixture
def with_hosted_model(tmp_path: Path) -> Iterator[vicinal.Database]:
    folder = tmp_path / "models/hosted"
    folder.mkdir(parents=True)
    with HTTPServer(("127.0.0.1", 0), LengthEndpoint) as endpoint:
        threading.Thread(target=endpoint.serve_forever, daemon=True).start()
        settings = {"url": f"http://127.0.0.1:{endpoint.server_port}", "model": "m", "dimension": 2}
        (folder / "endpoint.json").write_text(json.dumps(settings))
        with (
            Node(tmp_path, f"embedding.models={folder.parent}") as node,
            vicinal.connect(node.uri, timeout=120) as db,
        ):
            yield db
        endpoint.shutdown()


@pytest.mark.slow  # Starts a node.
def test_a_program_that_passes_embed_survives(with_hosted_model: vicinal.Database) -> None:
    films = with_hosted_model.create_collection(
        "films", [{"id": 0, "title": "Up"}], embed="title", text={"title": "english"}
    )

    def write_and_find(key: int, title: str) -> None:
        films.upsert([{"id": key, "title": "Untitled"}], embed="title")
        films.patch([{"id": key, "title": title}], embed="title")
        assert films.search(title, 1)[0]["id"] == key
        assert films.hybrid_search(title, 1)[0]["id"] == key
        assert [row["id"] for row in films.search([title, "Up"], 1)] == [key, 0]

    assert films.backfill("embedding").filled == 0
    films.change_model("hosted", mode="prepare")
    write_and_find(1, "Heat")
    assert films.change_model("hosted").active_field == "embedding_2"
    write_and_find(2, "Vertigo")
    assert films.search("Jaws", 1)[0]["id"] == 1
    films.change_model(mode="undo")
    assert films.search("Vertigo", 1)[0]["id"] == 2
    films.change_model("hosted")
    films.drop_columns(["embedding"])
    write_and_find(3, "A white whale")
    films.change_model(MODEL)
    write_and_find(4, "A desert planet")
