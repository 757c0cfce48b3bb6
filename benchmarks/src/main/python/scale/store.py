"""MinIO behind a proxy that delays each request, and notes when it began and ended."""

import asyncio
import collections
import contextlib
import dataclasses
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

import kernels
from pyarrow import fs

from cluster import processes

DELAY_MILLIS = 30
BUCKET, KEY, SECRET, REGION = "lake", "key-of-the-trial", "secret-of-the-trial", "us-east-1"
MINIO = "minio-server=2025.01.20.14.49.07"
CHUNK_BYTES = 1 << 20
# That may be opened at once.
CONNECTIONS = 1024
REQUEST = re.compile(rb"(GET|HEAD|PUT|POST|DELETE) /")


@dataclasses.dataclass
class Exchange:
    """A request and its answer."""

    began: float
    ended: float = 0
    answer_bytes: int = 0


def rounds(exchanges: list[Exchange]) -> int:
    """The longest chain of requests of which each began after the one before had ended."""
    count, free = 0, 0.0
    for exchange in sorted(exchanges, key=lambda each: each.ended):
        if exchange.began >= free:
            count, free = count + 1, exchange.ended
    return count


class Store:
    def __init__(self, folder: pathlib.Path, port: int) -> None:
        self.folder, self._port = folder, port
        self.exchanges: list[Exchange] = []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.upload_listener = socket.create_server(("127.0.0.1", 0))
        # Whether the proxy of uploads breaks every connection off.
        self.is_down = False
        # The requests that have passed that proxy, by their methods.
        self.methods: collections.Counter[bytes] = collections.Counter()

    def node_options(self) -> list[str]:
        return [
            f"--set=lake.locations=s3://{BUCKET}",
            f"--set=lake.s3.endpoint={self.endpoint}",
            f"--set=lake.s3.credentials-file={self._credentials()}",
            "--set=lake.poll-interval=1h",
        ]

    def sharing_options(self, *, is_distant: bool = False, prefix: str = "shared") -> list[str]:
        port = self.upload_listener.getsockname()[1] if is_distant else self._port
        return [
            f"--set=shared.location=s3://{BUCKET}/{prefix}",
            f"--set=shared.s3.endpoint=http://127.0.0.1:{port}",
            f"--set=shared.s3.credentials-file={self._credentials()}",
        ]

    def _credentials(self) -> pathlib.Path:
        credentials = self.folder / "credentials"
        credentials.write_text(
            f"[default]\naws_access_key_id={KEY}\naws_secret_access_key={SECRET}\n", "ascii"
        )
        return credentials

    def hadoop_options(self) -> dict[str, str]:
        """These pass by the proxy."""
        provider = "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider"
        return {
            "fs.s3a.endpoint": f"http://127.0.0.1:{self._port}",
            "fs.s3a.endpoint.region": REGION,
            "fs.s3a.cross.region.access.enabled": "false",
            "fs.s3a.path.style.access": "true",
            "fs.s3a.aws.credentials.provider": provider,
            "fs.s3a.access.key": KEY,
            "fs.s3a.secret.key": SECRET,
        }

    def lance_options(self) -> dict[str, str]:
        return {
            "aws_access_key_id": KEY,
            "aws_secret_access_key": SECRET,
            "aws_region": REGION,
            "aws_endpoint": self.endpoint,
            "allow_http": "true",
        }

    def create_bucket(self) -> fs.S3FileSystem:
        """Returns a client that passes by the proxy."""
        client = fs.S3FileSystem(
            access_key=KEY,
            secret_key=SECRET,
            region=REGION,
            endpoint_override=f"http://127.0.0.1:{self._port}",
            allow_bucket_creation=True,
        )
        client.create_dir(BUCKET)
        return client

    def upload(self, folder: pathlib.Path) -> str:
        """Copies a folder past the proxy, and returns its location."""
        client = self.create_bucket()
        fs.copy_files(str(folder), f"{BUCKET}/{folder.name}", destination_filesystem=client)
        return f"s3://{BUCKET}/{folder.name}"

    async def relay(self, requests: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        """Serves one connection, whose requests have no body and come one after the other."""
        answers, server = await asyncio.open_connection("127.0.0.1", self._port, limit=CHUNK_BYTES)
        last = Exchange(0)

        async def pass_answers() -> None:
            while chunk := await answers.read(CHUNK_BYTES):
                last.ended = time.perf_counter()
                last.answer_bytes += len(chunk)
                client.write(chunk)
            client.close()

        answering = asyncio.create_task(pass_answers())
        # A client may close a connection at any time, and so may the end of the store.
        with contextlib.suppress(
            asyncio.IncompleteReadError, ConnectionError, asyncio.CancelledError
        ):
            while request := await requests.readuntil(b"\r\n\r\n"):
                last = Exchange(time.perf_counter())
                self.exchanges.append(last)
                await asyncio.sleep(DELAY_MILLIS / 1000)
                server.write(request)
        answering.cancel()
        server.close()
        client.close()

    async def relay_uploads(
        self, requests: asyncio.StreamReader, client: asyncio.StreamWriter
    ) -> None:
        """Serves one connection, whose requests may have bodies. It delays all that is sent."""
        answers, server = await asyncio.open_connection("127.0.0.1", self._port, limit=CHUNK_BYTES)

        async def copy(source: asyncio.StreamReader, to: asyncio.StreamWriter, ms: int) -> None:
            # A client may close a connection at any time, and so may the end of the store.
            with contextlib.suppress(ConnectionError, asyncio.CancelledError):
                while (chunk := await source.read(CHUNK_BYTES)) and not self.is_down:
                    if source is requests and (request := REQUEST.match(chunk)):
                        self.methods[request[1]] += 1
                    asyncio.get_running_loop().call_later(ms / 1000, to.write, chunk)
            to.close()

        await asyncio.gather(copy(requests, server, DELAY_MILLIS), copy(answers, client, 0))


def _minio() -> pathlib.Path:
    installer = kernels.ROOT / "test-kit" / "src" / "main" / "python" / "conda_forge.py"
    found = subprocess.check_output([sys.executable, installer, "minio", MINIO], text=True)
    return pathlib.Path(found.strip()) / "minio"


async def _end_connections() -> None:
    relays = asyncio.all_tasks() - {asyncio.current_task()}
    for relay in relays:
        relay.cancel()
    await asyncio.gather(*relays, return_exceptions=True)


@contextlib.contextmanager
def running(folder: pathlib.Path) -> Iterator[Store]:
    """A store whose objects go with it."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    variables = {"HOME": str(folder), "MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET}
    variables |= dict.fromkeys(["MINIO_UPDATE", "MINIO_CALLHOME_ENABLE", "MINIO_BROWSER"], "off")
    command = [str(_minio()), "server", "--address", f"127.0.0.1:{port}", str(folder / "objects")]
    log = folder / "minio.log"
    with log.open("w") as out:
        server = subprocess.Popen(command, env=variables, stdout=out, stderr=out)
    loop = asyncio.new_event_loop()
    try:
        processes.wait(f"MinIO; see {log}", lambda: "API:" in log.read_text("utf-8"))
        store = Store(folder, port)
        for relay, listener in (
            (store.relay, store.listener),
            (store.relay_uploads, store.upload_listener),
        ):
            loop.run_until_complete(asyncio.start_server(relay, sock=listener, backlog=CONNECTIONS))
        threading.Thread(target=loop.run_forever, daemon=True).start()
        yield store
    finally:
        if loop.is_running():
            asyncio.run_coroutine_threadsafe(_end_connections(), loop).result()
        loop.call_soon_threadsafe(loop.stop)
        server.kill()
        server.wait()
        shutil.rmtree(folder / "objects", ignore_errors=True)
