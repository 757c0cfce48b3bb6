"""A node and LanceDB behind the same few steps."""

import contextlib
import http.client
import itertools
import json
import mmap
import os
import pathlib
import re
import select
import shutil
import time
from collections.abc import Callable, Iterator
from typing import Any, Protocol

import lancedb
from ann.commandline import say
from ann.errors import Refused
from pyarrow import flight

from cluster import processes
from scale.data import K

IDLE_SECONDS = 4
IDLE_SHARE = 0.05
# A shard merges its segments further once they have not changed for 30 seconds.
REST_SECONDS = 35
LONGEST_MERGE_SECONDS = 7200
# Of Linux; Python has no name for it.
MAP_LOCKED = 0x2000

Effort = dict[str, Any]


class Table(Protocol):
    def record_batches(self) -> Iterator[Any]: ...


class Engine(Protocol):
    name: str
    folder: pathlib.Path
    # Ways to search, of which the cheapest that reaches the recall is measured.
    ladders: list[list[Effort]]

    def load(self, data: Table) -> None: ...

    def stop(self) -> None: ...

    def start(self) -> None: ...

    def search(self, query: Any, effort: Effort) -> list[int]: ...

    def cpu_seconds(self) -> float: ...

    def compiler_seconds(self) -> float: ...

    def pid(self) -> int: ...


def io_bytes(engine: Engine, counter: str) -> int:
    """What Linux has read from the disk for a process, or has taken from it to write."""
    text = pathlib.Path(f"/proc/{engine.pid()}/io").read_text(encoding="ascii")
    return int(re.findall(rf"^{counter}: (\d+)", text, re.MULTILINE)[0])


def evict(engine: Engine) -> None:
    """Takes the engine's files out of the page cache, but for pages that it has mapped."""
    os.sync()
    for file in filter(pathlib.Path.is_file, engine.folder.rglob("*")):
        descriptor = os.open(file, os.O_RDONLY)
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)


def _mapped(file: pathlib.Path) -> mmap.mmap:
    with file.open("rb") as content:
        try:
            return mmap.mmap(content.fileno(), 0, mmap.MAP_SHARED | MAP_LOCKED, mmap.PROT_READ)
        except (BlockingIOError, PermissionError):
            say(f"{file.name} may leave the page cache; 'ulimit -l' is too low to lock it")
            flags = mmap.MAP_SHARED | mmap.MAP_POPULATE
            return mmap.mmap(content.fileno(), 0, flags, mmap.PROT_READ)


@contextlib.contextmanager
def resident(folder: pathlib.Path) -> Iterator[None]:
    """Locks the files below a folder in the page cache, since some machines drop idle pages.

    If they would take more than half of the memory, it locks only the inverted files.
    """
    files = [file for file in folder.rglob("*") if file.is_file() and file.stat().st_size]
    memory = os.sysconf("SC_PHYS_PAGES") * mmap.PAGESIZE
    if sum(file.stat().st_size for file in files) > memory / 2:
        files = [file for file in files if file.suffix == ".ivf" or "_indices" in file.parts]
    with contextlib.ExitStack() as mappings:
        for file in files:
            mappings.enter_context(_mapped(file))
        yield


@contextlib.contextmanager
def stream(node: processes.Node, collection: str, schema: Any) -> Iterator[Callable[[Any], None]]:
    """Gives a function that writes a batch, and returns when it is acknowledged."""
    descriptor = flight.FlightDescriptor.for_path(collection)
    with flight.connect(f"grpc://127.0.0.1:{node.flight}") as client:
        writer, acknowledgements = client.do_put(descriptor, schema)

        def write(rows: Any) -> None:
            writer.write_batch(rows)
            if acknowledgements.read() is None:
                # Closing the stream raises what ended it, if the node has said so.
                raise Refused(f"node {node.name} has ended the stream to {collection}")

        with writer:
            yield write


def await_idle(nodes: list[processes.Node], seconds: int = IDLE_SECONDS) -> None:
    """Until no node has merged or checked the recall for so long."""
    began = busy_at = time.monotonic()
    # The heartbeats between replicas take about as much again.
    share = IDLE_SHARE if len(nodes) == 1 else 2 * IDLE_SHARE
    while time.monotonic() - busy_at < seconds:
        if busy_at - began > LONGEST_MERGE_SECONDS:
            raise Refused(f"waited {LONGEST_MERGE_SECONDS} s for the nodes to be idle")
        before = [processes.cpu_seconds(node.process) for node in nodes]
        time.sleep(IDLE_SECONDS)
        after = [processes.cpu_seconds(node.process) for node in nodes]
        if max(now - then for then, now in zip(before, after, strict=True)) >= share * IDLE_SECONDS:
            busy_at = time.monotonic()


class Vicinal:
    name = "Vicinal"

    def __init__(
        self, node: processes.Node, index: str, collection: str = "blends", storage: str = "auto"
    ) -> None:
        self.node, self.index, self.collection = node, index, collection
        self.path = f"/v1/collections/{collection}"
        self.fields = ["text"]
        self.storage = storage
        self.folder: pathlib.Path = node.data
        self._searches = http.client.HTTPConnection(
            "127.0.0.1", node.rest, timeout=processes.PATIENCE_SECONDS
        )
        self.ladders = [[{"ef": ef} for ef in (10, 13, 16, 24, 32, 48, 64, 96, 128, 256)]]

    def load(self, data: Table) -> None:
        self.create(data.record_batches())

    def create(self, batches: Iterator[Any]) -> None:
        first = next(batches)
        dimension = first.schema.field("v").type.list_size
        field = {"dimension": dimension, "metric": "cosine"}
        field |= {"index": self.index, "storage": self.storage}
        attributes = {"random": "int32", "topic": "int32", "text": "string"}
        definition = {"name": self.collection, "vectors": {"v": field}, "attributes": attributes}
        self.node.ask("/v1/collections", definition)
        self.upsert(itertools.chain([first], batches))

    def upsert(self, batches: Iterator[Any]) -> None:
        """Returns when the rows are sealed and merged."""
        first = next(batches)
        with stream(self.node, self.collection, first.schema) as write:
            for batch in itertools.chain([first], batches):
                write(batch)
        self.node.ask(f"{self.path}/flush", b"")
        self.await_idle(REST_SECONDS)

    def attach(self, location: str) -> None:
        self.node.ask("/v1/attachments", {"name": self.collection, "location": location})

    def drop(self) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", self.node.rest)
        with contextlib.closing(connection):
            connection.request("DELETE", self.path)
            answer = connection.getresponse()
            if answer.status >= http.HTTPStatus.BAD_REQUEST:
                raise Refused(f"cannot drop {self.collection}: {answer.read()!r}")

    def await_idle(self, seconds: int = IDLE_SECONDS) -> None:
        await_idle([self.node], seconds)

    def stop(self) -> None:
        self.node.kill()

    def start(self) -> None:
        self.node.start()
        self.node.await_ready()

    def search(self, query: Any, effort: Effort) -> list[int]:
        request = {"vector": query.tolist(), "k": K, "fields": self.fields, **effort}
        answer = json.loads(self._post(f"{self.path}/search", json.dumps(request).encode()))
        return [each["id"] for each in answer["results"][0]["neighbors"]]

    def _post(self, path: str, body: bytes) -> bytes:
        """Over a connection that stays open, as those of clients do."""
        socket = self._searches.sock
        if socket and select.select([socket], [], [], 0)[0]:
            self._searches.close()  # The node has ended it; the request opens another.
        self._searches.request("POST", path, body, {"Content-Type": "application/json"})
        answer = self._searches.getresponse()
        if answer.status >= http.HTTPStatus.BAD_REQUEST:
            raise Refused(f"cannot search {self.collection}: {answer.read()!r}")
        return answer.read()

    def segments(self) -> int:
        return int(json.loads(self.node.ask(self.path))["statistics"]["segments"])

    def cpu_seconds(self) -> float:
        return float(processes.cpu_seconds(self.node.process))

    def checker_seconds(self) -> float:
        """Of the threads that check the recall. They do not end."""
        ticks = 0
        for file in pathlib.Path(f"/proc/{self.pid()}/task").glob("*/stat"):
            # Other threads end meanwhile.
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name, _, counters = file.read_text(encoding="utf-8").rpartition(")")
                if "(vicinal-shard-r" in name:
                    ticks += sum(map(int, counters.split()[11:13]))
        return ticks / os.sysconf("SC_CLK_TCK")

    def compiler_seconds(self) -> float:
        return float(processes.compiler_seconds(self.node.process))

    def pid(self) -> int:
        process: Any = self.node.process
        return int(process.pid)


class Lance:
    name = "LanceDB"

    def __init__(self, folder: pathlib.Path) -> None:
        shutil.rmtree(folder, ignore_errors=True)
        self.folder = folder
        self.ladders = [
            [{"nprobes": probes, "refine": refine} for probes in (3, 5, 7, 10, 20, 40, 80)]
            for refine in (3, 5, 10)
        ]
        self._table: Any = None
        self._making_seconds = 0.0

    def load(self, data: Table) -> None:
        began = time.process_time()
        (schema,) = {batch.schema for batch in data.record_batches()}
        # Once here, and once for the table.
        self._making_seconds = 2 * (time.process_time() - began)
        database = lancedb.connect(self.folder)
        table = database.create_table("blends", data.record_batches(), schema=schema)
        table.create_index(metric="cosine", vector_column_name="v", index_type="IVF_RQ")

    def stop(self) -> None:
        self._table = None

    def start(self) -> None:
        self.open(str(self.folder), {})

    def open(self, location: str, storage_options: dict[str, str]) -> None:
        """With empty caches."""
        database = lancedb.connect(location, storage_options=storage_options)
        self._table = database.open_table("blends")

    def search(self, query: Any, effort: Effort) -> list[int]:
        search = self._table.search(query).distance_type("cosine").limit(K)
        search = search.nprobes(effort["nprobes"]).refine_factor(effort["refine"])
        return list(search.select(["id", "text", "_distance"]).to_arrow()["id"].to_pylist())

    def cpu_seconds(self) -> float:
        """Of this process, less what making the rows has taken."""
        return time.process_time() - self._making_seconds

    def compiler_seconds(self) -> float:
        return 0

    def pid(self) -> int:
        return os.getpid()
