"""An OpenAI-compatible endpoint, whose vectors show which text they were made of."""

import json
import threading
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

DIMENSION = 2
VECTOR_IN_SPARK = (
    "CASE WHEN body IS NOT NULL"
    " THEN CAST(array(length(body), crc32(body) % 65536) AS ARRAY<FLOAT>) END")


def vector(text: str) -> list[float]:
    return [len(text), zlib.crc32(text.encode()) % 65536]


class Embeddings(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        data = [{"index": index, "embedding": vector(text)} for index, text in enumerate(texts)]
        body = json.dumps({"data": data}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments: object) -> None:
        """Logs no request."""


@contextmanager
def serve(folder: Path) -> Iterator[Path]:
    """Runs the endpoint, and yields the folder that names it as a model."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Embeddings) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        folder.mkdir()
        settings = {"url": f"http://127.0.0.1:{server.server_port}", "model": "checksums",
                    "dimension": DIMENSION}
        (folder / "endpoint.json").write_text(json.dumps(settings))
        try:
            yield folder
        finally:
            server.shutdown()
