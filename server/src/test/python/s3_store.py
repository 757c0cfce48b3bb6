"""MinIO that can be killed, behind a TLS proxy that counts requests and injects faults."""

import http.client
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import conda_forge
from pyarrow.fs import AwsStandardS3RetryStrategy, FileSelector, S3FileSystem

KEY, SECRET, REGION = "key-of-the-test", "secret-of-the-test", "us-east-1"
WEB_TOKEN = "token-of-the-service-account"


def free_ports(count: int) -> list[int]:
    probes = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [probe.getsockname()[1] for probe in probes]
    for probe in probes:
        probe.close()
    return ports


def wait(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


class Store(ThreadingHTTPServer):
    """`fault` maps a request line to a status, or to None to pass the request on.

    `spoil` says what becomes of a range: "cut" ends its body early, "other" answers another range.
    """

    request_queue_size = 256

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Proxy)
        self.folder, self.certificate = folder, folder / "store.pem"
        self.endpoint = f"https://127.0.0.1:{self.server_port}"
        self.address = f"127.0.0.1:{free_ports(1)[0]}"
        self.fault: Callable[[str], int | None] = lambda request: None
        self.spoil: Callable[[], str | None] = lambda: None
        self.requests: list[tuple[str, int]] = []
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=store",
             "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", folder / "store.key",
             "-out", self.certificate], check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, folder / "store.key")
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.client = S3FileSystem(
            access_key=KEY, secret_key=SECRET, region=REGION, allow_bucket_creation=True,
            endpoint_override=f"http://{self.address}",
            retry_strategy=AwsStandardS3RetryStrategy(10))
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def start(self) -> None:
        program = conda_forge.program("minio", "minio-server=2025.01.20.14.49.07")
        log = self.folder / "minio.out"
        with log.open("w") as out:
            self.process = subprocess.Popen(
                [program, "server", "--address", self.address, self.folder / "minio"],
                env={"HOME": str(self.folder), "MINIO_ROOT_USER": KEY,
                     "MINIO_ROOT_PASSWORD": SECRET, "MINIO_UPDATE": "off",
                     "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off"},
                stdout=out, stderr=out)
        wait(lambda: "API:" in log.read_text() or self.process.poll() is not None)
        self.client.create_dir("backups")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def all_objects(self) -> list[str]:
        everything = self.client.get_file_info(FileSelector("backups", recursive=True))
        return [each.path for each in everything if each.is_file]

    def objects(self, prefix: str = "") -> list[str]:
        return [path for path in self.all_objects() if path.startswith(f"backups/prod/{prefix}")]

    def take_sent_bytes(self) -> int:
        """Of the bodies of all requests that reached MinIO since the last call."""
        requests, self.requests = self.requests, []
        return sum(size for _, size in requests)

    def assume_role(self) -> bytes:
        """Temporary credentials of MinIO, as STS gives them for a web identity."""
        answer = subprocess.run(
            ["curl", "--fail", "--noproxy", "*", "--aws-sigv4", f"aws:amz:{REGION}:sts",
             "--user", f"{KEY}:{SECRET}", "--data", "Action=AssumeRole&Version=2011-06-15",
             f"http://{self.address}/"], check=True, capture_output=True).stdout
        return answer.replace(b"AssumeRole", b"AssumeRoleWithWebIdentity")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def answer(self, status: int, body: bytes, tag: str | None = None) -> None:
        self.send_response_only(status)
        if tag:
            self.send_header("ETag", tag)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Proxy(Handler):
    server: Store

    def do_GET(self) -> None:
        body = self.body()
        if status := self.server.fault(self.requestline):
            code = "AccessDenied" if status == 403 else "SlowDown"
            self.answer(status, f"<Error><Code>{code}</Code></Error>".encode())
            return
        minio = http.client.HTTPConnection(self.server.address)
        try:
            minio.request(self.command, self.path, body, dict(self.headers))
            response = minio.getresponse()
            self.server.requests.append((self.requestline, len(body)))
            if content_range := response.getheader("Content-Range"):
                self.answer_range(response.status, content_range, response.read())
            else:
                self.answer(response.status, response.read(), response.getheader("ETag"))
        except (OSError, http.client.HTTPException):
            self.close_connection = True
        finally:
            minio.close()

    def answer_range(self, status: int, content_range: str, body: bytes) -> None:
        how = self.server.spoil()
        if how == "other":
            content_range, body = content_range.replace(" ", " 1"), bytes(len(body))
        self.send_response_only(status)
        self.send_header("Content-Range", content_range)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body[: len(body) // 2] if how == "cut" else body)
        self.close_connection = how == "cut"

    def do_PUT(self) -> None:
        self.do_GET()

    def do_POST(self) -> None:
        self.do_GET()

    def do_DELETE(self) -> None:
        self.do_GET()


def token_service(credentials: bytes) -> ThreadingHTTPServer:
    """A stand-in for STS, which accepts WEB_TOKEN only."""

    class Tokens(Handler):
        def do_POST(self) -> None:
            if f"WebIdentityToken={WEB_TOKEN}".encode() in self.body():
                self.answer(200, credentials)
            else:
                self.answer(403, b"<Response><Error><Code>AccessDenied</Code></Error></Response>")

    server = ThreadingHTTPServer(("127.0.0.1", 0), Tokens)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server
