"""A rerank endpoint that prefers the texts that are as long as the query."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path


class _Endpoint(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        results = [
            {"index": index, "relevance_score": 10 - abs(len(text) - len(request["query"]))}
            for index, text in enumerate(request["documents"])
        ]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"results": results}).encode())


@contextmanager
def serving(parent: Path) -> Iterator[Path]:
    """The folder models/lengths of a model, whose best score is 10."""
    folder = parent / "models/lengths"
    folder.mkdir(parents=True)
    with HTTPServer(("127.0.0.1", 0), _Endpoint) as endpoint:
        threading.Thread(target=endpoint.serve_forever, daemon=True).start()
        settings = {"url": f"http://127.0.0.1:{endpoint.server_port}", "model": "m"}
        (folder / "endpoint.json").write_text(json.dumps(settings))
        try:
            yield folder
        finally:
            endpoint.shutdown()
