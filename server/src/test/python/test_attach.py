"""A node serves a directory from MinIO, through a proxy that fails in every way."""

import itertools
import json
import os
import re
import subprocess
import threading
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy as np
import pytest
import vicinal
from s3_store import KEY, SECRET, Store

pytestmark = pytest.mark.slow

TARGET = Path(__file__).resolve().parents[3] / "target"
LOCATION = "s3://backups/lake/day=1 10%3A00/Bücher c++"
NAMED = re.escape(LOCATION)


class Lake:
    """The two versions that TestDirectory writes, of which the bucket has the first."""

    def __init__(self, folder: Path) -> None:
        self.local, self.store = folder / "directory", Store(folder)
        classes = os.pathsep.join(str(TARGET / each) for each in ("test-classes", "*", "lib/*"))
        flags = ["-XX:TieredStopAtLevel=1", "--add-opens=java.base/java.nio=ALL-UNNAMED"]
        main = "io.vicinal.server.lake.TestDirectory"
        subprocess.run(["java", *flags, "-cp", classes, main, self.local], check=True)
        keys = folder / "aws"
        keys.write_text(f"[default]\naws_access_key_id={KEY}\naws_secret_access_key={SECRET}\n")
        self.settings = [
            "lake.locations=s3://backups/lake",
            "lake.poll-interval=24h",
            "lake.s3.timeout=2s",
            f"lake.s3.endpoint={self.store.endpoint}",
            f"lake.s3.authorities={self.store.certificate}",
            f"lake.s3.credentials-file={keys}",
        ]

    def files(self, version: int) -> list[Path]:
        """With the manifest last."""
        [manifest] = self.local.glob(f"manifest-{version}-*")
        segments = json.loads(manifest.read_text())["content"]["segments"]
        folders = [self.local / each["folder"] for each in segments]
        return [*(file for folder in folders for file in folder.iterdir()), manifest]

    def key(self, file: Path) -> str:
        return f"{LOCATION.removeprefix('s3://')}/{file.relative_to(self.local)}"

    def publish(self, version: int) -> None:
        for file in self.files(version):
            with self.store.client.open_output_stream(self.key(file), compression=None) as out:
                out.write(file.read_bytes())


@pytest.fixture
def lake(tmp_path: Path) -> Iterator[Lake]:
    made = Lake(tmp_path)
    made.store.start()
    try:
        made.publish(1)
        yield made
    finally:
        made.store.kill()
        made.store.shutdown()


def always(status: int | None) -> Callable[[str], int | None]:
    return lambda request: status


def once_per_file(fault: Callable[[], int | None]) -> Callable[[str], int | None]:
    seen: set[str] = set()

    def first(request: str) -> int | None:
        if request in seen:
            return None
        seen.add(request)
        return fault()

    return first


def test_faults_cause_retries_or_errors_and_never_wrong_neighbors(
    lake: Lake, start_node: Callable[..., Any]
) -> None:
    store, query = lake.store, np.full(16, 0.5, dtype=np.float32)
    names = (f"books{number}" for number in itertools.count())

    def nearest(books: Any) -> list[tuple[int, str]]:
        found = books.search(query, k=20, ef=5000, columns=["text"]).to_arrow().to_pydict()
        assert found["text"] == [f"{each:04d}" * 200 for each in found["id"]]
        return list(zip(found["id"], found["text"], strict=True))

    with start_node(*lake.settings) as node, vicinal.connect(node.flight, retry_for=0) as database:

        def cold() -> Any:
            return database.attach_collection(next(names), LOCATION)

        rows = cold().scan(columns=["v"]).to_arrow().to_pydict()
        distances = np.linalg.norm(np.array(rows["v"]) - query, axis=1)
        expected = nearest(database["books0"])
        assert sorted(rows["id"]) == list(range(10_000))
        assert [each for each, _ in expected] == [rows["id"][i] for i in distances.argsort()[:20]]

        # A fault that passes costs a retry.
        store.fault = once_per_file(lambda: 503)
        assert nearest(cold()) == expected
        books, awake = cold(), threading.Event()
        store.fault = once_per_file(lambda: 500 if awake.wait(600) else None)
        assert nearest(books) == expected
        awake.set()
        store.fault = always(None)
        for how in ("cut", "other"):
            books = cold()
            store.spoil = iter([how] * 3 + [None] * 10_000).__next__
            assert nearest(books) == expected

        # One that stays is an error, after which nothing wrong is cached.
        for how, status, reason in [
            ("cut", None, "cannot read s3://"),
            ("other", None, "expected 206"),
            (None, 503, "status 503"),
            (None, 403, "lake.s3.credentials-file"),
        ]:
            books = cold()
            store.spoil = itertools.repeat(how).__next__
            store.fault = always(status)
            with pytest.raises(vicinal.UnavailableError, match=reason):
                nearest(books)
            store.spoil, store.fault = lambda: None, always(None)
        assert nearest(database["books5"]) == expected
        assert nearest(database["books6"]) == expected

        # A file is lost, and then its version is replaced and cleaned up.
        books = cold()
        for file in lake.files(1)[:-1]:
            store.client.delete_file(lake.key(file))
        with pytest.raises(vicinal.VicinalError, match=f"damaged file {NAMED}/segments-"):
            nearest(books)
        lake.publish(2)
        assert min(each for each, _ in nearest(books)) >= 10_000

    store.fault = always(503)
    with start_node(*lake.settings) as node, vicinal.connect(node.flight, retry_for=0) as database:
        assert urllib.request.urlopen(f"{node.rest}/readyz").status == 200
        with pytest.raises(vicinal.UnavailableError, match=f"cannot list {NAMED}"):
            nearest(database["books0"])
        store.fault = always(None)
        assert len(nearest(database["books0"])) == 20
