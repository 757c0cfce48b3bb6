"""The rate limit of a key or an endpoint makes the client wait, also one that retries nothing."""

import json
import re
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import numpy as np
import pytest
import vicinal
from client_node import Node
from vicinal._retry import Retry


def test_a_wait_for_the_limit_is_no_retry_and_keeps_an_earlier_doubt() -> None:
    limited = vicinal.UnavailableError("over the limit", "OVERLOADED")
    limited.retry_after = 0.001
    Retry(0).after(limited)

    retry = Retry(60)
    retry.after(vicinal.UnknownOutcomeError("broke"))
    retry.after(limited)
    with pytest.raises(vicinal.UnknownOutcomeError):
        retry.after(vicinal.AccessError("expired"))


@pytest.mark.slow
@pytest.mark.usefixtures("small_batches")
def test_many_clients_of_one_limited_key_all_finish(tmp_path: Path) -> None:
    points = np.arange(320, dtype="float32").reshape(160, 2)
    with Node(tmp_path) as node:
        vicinal.connect(node.uri).create_collection("points", points[:1], metric="euclidean")
        wanted = json.dumps({"name": "slow", "role": "admin", "rateLimit": 1}).encode()
        with urllib.request.urlopen(f"{node.rest}/v1/keys", wanted) as answer:
            key = json.load(answer)["key"]

        def write_and_find(first: int) -> list[int]:
            with vicinal.connect(node.uri, api_key=key, retry_for=0) as db:
                collection = db.collection("points")
                own = points[first : first + 20]
                collection.upsert(own, ids=range(first, first + 20))
                assert collection.search(own[0], 1, exact=True)[0]["id"] == first
                return [row["id"] for row in collection.search(own, 1, exact=True)]

        with ThreadPoolExecutor(8) as pool:
            found = [each for ids in pool.map(write_and_find, range(0, 160, 20)) for each in ids]
        assert found == list(range(160))


@pytest.mark.slow  # Starts a node.
def test_a_document_beyond_the_quota_of_an_endpoint_is_stored_and_paid_once(tmp_path: Path) -> None:
    requests, paid = [], []

    class Endpoint(BaseHTTPRequestHandler):
        """Asks for a pause before each request that it serves."""

        def do_POST(self) -> None:
            texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
            requests.append(texts)
            is_served = len(requests) % 2 == 0
            paid.extend(texts if is_served else [])
            self.send_response(200 if is_served else 429)
            self.send_header("Retry-After", "0.2")
            self.end_headers()
            self.wfile.write(json.dumps({"data": [{"embedding": [1, 2]} for _ in texts]}).encode())

    folder = tmp_path / "models/hosted"
    folder.mkdir(parents=True)
    with HTTPServer(("127.0.0.1", 0), Endpoint) as endpoint:
        threading.Thread(target=endpoint.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{endpoint.server_port}"
        settings = {"url": url, "model": "m", "dimension": 2, "max_texts": 2, "max_text_bytes": 64}
        (folder / "endpoint.json").write_text(json.dumps(settings))
        document = {"id": 1, "body": " ".join(f"word{n}" for n in range(40))}
        with Node(tmp_path, f"embedding.models={folder.parent}") as node:
            db = vicinal.connect(node.uri, retry_for=0)
            wanted = {"chunk": "body", "vectors": {"v": 2}}
            with pytest.raises(vicinal.VicinalError, match="hosted@") as unnamed:
                db.create_collection("manuals", [document], **wanted)
            model = {"embedding.v.model": re.findall(r"hosted@\w+", str(unnamed.value))[0]}

            manuals = db.create_collection("manuals", [document], properties=model, **wanted)

            assert manuals.count() > 4
            assert sorted(paid) == sorted(row["body"] for row in manuals.scan())
        endpoint.shutdown()
