"""A folder, served read-only on loopback as Azure Data Lake Storage and as S3, counting bytes."""

import json
import re
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit

CONTAINER, BUCKET = "container", "bucket"
MODIFIED = formatdate(0, usegmt=True)
# With a hyphen, as after a multipart upload, a client does not take it for a checksum.
ETAG = '"1-1"'


class CountingStore(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.folder = folder
        self.address = f"127.0.0.1:{self.server_port}"
        self.fetched: Counter[str] = Counter()
        """The bytes of files that it has sent, by CONTAINER and BUCKET."""
        self.lock = threading.Lock()

    def abfs(self, path: str) -> str:
        """The account's name is the address, so the client has no other host to ask."""
        return f"abfs://{CONTAINER}@{self.address}/{path}"

    def s3a(self, path: str) -> str:
        return f"s3a://{BUCKET}/{path}"

    def abfs_options(self) -> dict[str, str]:
        return {
            "fs.azure.always.use.https": "false",
            "fs.azure.account.auth.type": "SharedKey",
            "fs.azure.account.key": "dGVzdA==",
            "fs.azure.account.hns.enabled": "true",
        }


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: CountingStore

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        store, _, key = unquote(url.path).lstrip("/").partition("/")
        path = self.server.folder / key.lstrip("/")
        if query.get("resource") == "filesystem":
            self.list_paths(self.server.folder / query.get("directory", "").lstrip("/"))
        elif "list-type" in query:
            self.list_objects(query.get("prefix", ""))
        elif path.is_file():
            self.send_file(store, path)
        elif path.is_dir() and (store == CONTAINER or not key):
            self.respond(200, b"", {"x-ms-resource-type": "directory"})
        else:
            self.respond(404, b"", {})

    def do_HEAD(self) -> None:
        self.do_GET()

    def send_file(self, store: str, path: Path) -> None:
        size = path.stat().st_size
        headers = {"x-ms-resource-type": "file"}
        if self.command == "HEAD":
            self.respond(200, b"", {**headers, "Content-Length": str(size)})
            return
        wanted = re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", ""))
        first, last = (int(wanted[1]), min(int(wanted[2]), size - 1)) if wanted else (0, size - 1)
        with path.open("rb") as file:
            file.seek(first)
            body = file.read(last + 1 - first)
        with self.server.lock:
            self.server.fetched[store] += len(body)
        if wanted:
            headers["Content-Range"] = f"bytes {first}-{last}/{size}"
        self.respond(206 if wanted else 200, body, headers)

    def list_paths(self, folder: Path) -> None:
        if not folder.is_dir():
            self.respond(404, b"", {})
            return
        paths = [
            {
                "name": self.key(each),
                "isDirectory": each.is_dir(),
                "contentLength": each.stat().st_size if each.is_file() else 0,
                "lastModified": MODIFIED,
                "etag": "1",
            }
            for each in sorted(folder.iterdir())
        ]
        self.respond(200, json.dumps({"paths": paths}).encode(), {})

    def list_objects(self, prefix: str) -> None:
        entries = [
            f"<CommonPrefixes><Prefix>{self.key(each)}/</Prefix></CommonPrefixes>"
            if each.is_dir()
            else f"<Contents><Key>{self.key(each)}</Key><Size>{each.stat().st_size}</Size>"
            f"<LastModified>1970-01-01T00:00:00.000Z</LastModified><ETag>{ETAG}</ETag></Contents>"
            for each in sorted((self.server.folder / prefix).glob("*"))
        ]
        listing = f"<IsTruncated>false</IsTruncated>{''.join(entries)}"
        self.respond(200, f"<ListBucketResult>{listing}</ListBucketResult>".encode(), {})

    def key(self, path: Path) -> str:
        return path.relative_to(self.server.folder).as_posix()

    def respond(self, status: int, body: bytes, headers: dict[str, str]) -> None:
        self.send_response(status)
        usual = {"Content-Length": str(len(body)), "ETag": ETAG, "Last-Modified": MODIFIED}
        for name, value in (usual | headers).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """A search sends hundreds of requests."""


@contextmanager
def serving(folder: Path) -> Iterator[CountingStore]:
    with CountingStore(folder) as store:
        threading.Thread(target=store.serve_forever, daemon=True).start()
        try:
            yield store
        finally:
            store.shutdown()
