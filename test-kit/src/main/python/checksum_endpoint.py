"""An OpenAI-compatible endpoint, whose vectors show which text they were made of."""

import json
import threading
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

DIMENSION = 2
VECTOR_IN_SPARK = (
    "CASE WHEN body IS NOT NULL"
    " THEN CAST(array(length(body), crc32(body) % 65536) AS ARRAY<FLOAT>) END")


def vector(text: str) -> list[float]:
    return [len(text), zlib.crc32(text.encode()) % 65536]


@contextmanager
def serve(
    folder: Path, received: Callable[[list[str]], None] = lambda _: None
) -> Iterator[Path]:
    """Runs the endpoint, and yields the folder that names it as a model.

    `received` gets the texts of each request.
    """

    class Embeddings(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
            received(texts)
            data = [{"index": at, "embedding": vector(text)} for at, text in enumerate(texts)]
            body = json.dumps({"data": data}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *arguments: Any, **options: Any) -> None:
            """Logs no request."""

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
