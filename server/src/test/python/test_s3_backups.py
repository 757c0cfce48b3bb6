"""Real nodes back up to MinIO, lose every disk, and are restored. `pytest -s` prints figures."""

import http.client
import itertools
import json
import os
import random
import re
import secrets
import shutil
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy as np
import pytest
import vicinal
from s3_store import KEY, REGION, SECRET, WEB_TOKEN, Store, free_ports, token_service, wait

pytestmark = pytest.mark.slow

LAUNCHER = Path(__file__).resolve().parents[4] / "bin/vicinal"
ADMIN = "0123456789abcdef" * 2
BACKUPS = "/v1/cluster/backups"
SEED = 34


class Node:
    def __init__(self, data: Path, settings: list[str], environment: dict[str, str]) -> None:
        self.data, self.log = data, data.with_suffix(".log")
        self.settings, self.environment = settings, environment

    def start(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                [LAUNCHER, "server", f"--data={self.data}", "--port=0", "--flight-port=0",
                 *(f"--set={each}" for each in self.settings)],
                stdout=subprocess.PIPE, stderr=log, text=True, env=self.environment)

    def await_ready(self) -> None:
        assert self.process.stdout
        deadline = threading.Timer(300, self.process.kill)
        deadline.start()
        ready = re.search(r"REST http://(\S+), Flight (\S+),", self.process.stdout.readline())
        deadline.cancel()
        assert ready, self.log.read_text()
        self.rest, self.flight = ready.groups()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def send(self, path: str, body: object = None, method: str = "") -> tuple[int, str]:
        connection = http.client.HTTPConnection(self.rest, timeout=300)
        connection.request(
            method or ("GET" if body is None else "POST"), path,
            None if body is None else json.dumps(body), {"Authorization": f"Bearer {ADMIN}"})
        response = connection.getresponse()
        text = response.read().decode()
        connection.close()
        assert KEY not in text and SECRET not in text, text
        return response.status, text

    def ask(self, path: str, body: object = None, method: str = "", fails: bool = False) -> Any:
        status, text = self.send(path, body, method)
        assert (status >= 400) == fails, text
        return json.loads(text)

    def await_job(self, job: dict[str, Any]) -> Any:
        wait(lambda: "endedAt" in self.ask(f"/v1/jobs/{job['id']}"))
        return self.ask(f"/v1/jobs/{job['id']}")


class Site:
    """Nodes, and the records that they should have."""

    def __init__(self, store: Store) -> None:
        self.store, self.folder = store, store.folder
        self.nodes: list[Node] = []
        self.expected: dict[str, dict[int, list[float]]] = {}
        self.random = np.random.default_rng(SEED)
        self.credentials = {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": SECRET}
        (self.folder / "admin").write_text(ADMIN)

    def start(self, count: int, *more: str) -> list[Node]:
        """Replaces all nodes by new ones with empty disks."""
        self.wipe()
        ports = dict(zip("abcd", free_ports(count), strict=False))
        members = ",".join(f"{name}=127.0.0.1:{port}" for name, port in ports.items())
        environment = {k: v for k, v in os.environ.items() if not k.startswith("AWS_")}
        environment |= self.credentials | {"VICINAL_JAVA_OPTS": "-Xmx512m -XX:TieredStopAtLevel=1"}
        environment["AWS_EC2_METADATA_DISABLED"] = "true"
        for name in ports:
            settings = [
                "search.warm-up=0s", f"access.admin-key-file={self.folder}/admin",
                "backups.s3.uri=s3://backups/prod", f"backups.s3.region={REGION}",
                f"backups.s3.endpoint={self.store.endpoint}",
                f"backups.s3.authorities={self.store.certificate}", *more]
            if count > 1:
                settings += [f"cluster.node={name}", f"cluster.members={members}"]
            self.nodes.append(Node(self.folder / name, settings, environment))
            self.nodes[-1].start()
        for node in self.nodes:
            node.await_ready()
        return list(self.nodes)

    def wipe(self) -> None:
        while self.nodes:
            self.nodes[-1].kill()
            shutil.rmtree(self.nodes.pop().data)

    def rotate(self, key: Path) -> None:
        def rotations(node: Node) -> int:
            return node.log.read_text().count("from now on")

        before = {node: rotations(node) for node in self.nodes}
        (self.folder / "next").write_text(secrets.token_hex(32))
        (self.folder / "next").replace(key)
        wait(lambda: all(rotations(node) > count for node, count in before.items()))

    def create(self, name: str, records: int, shards: int) -> None:
        field = {"dimension": 128, "metric": "dot", "hnsw": {"m": 4, "efConstruction": 8}}
        self.nodes[0].ask(
            "/v1/collections", {"name": name, "shards": shards, "vectors": {"v": field}})
        self.expected[name] = {}
        self.upsert(name, range(records))

    def upsert(self, name: str, ids: range) -> None:
        vectors = self.random.random((len(ids), 128), dtype=np.float32)
        with vicinal.connect(self.nodes[0].flight, api_key=ADMIN) as database:
            database[name].upsert(vectors, ids=ids)
        self.expected[name].update(zip(ids, vectors.tolist(), strict=True))

    def restore_and_compare(self, backup: str) -> None:
        restored = self.nodes[0].ask(f"{BACKUPS}/{backup}/restore", {})
        assert restored["collections"] == sorted(self.expected)
        uri = self.nodes[-1].flight
        with vicinal.connect(uri, api_key=ADMIN, consistency="linearizable") as database:
            for name, records in self.expected.items():
                found = database[name].scan().to_arrow().to_pydict()
                same = sorted(zip(found["id"], found["v"], strict=True)) == sorted(records.items())
                assert same, f"{name} differs; seed {SEED}"


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    with Store(tmp_path) as store:
        store.start()
        site = Site(store)
        try:
            yield site
        finally:
            store.kill()
            store.shutdown()
            site.wipe()
    for log in tmp_path.glob("*.log"):
        assert not re.search(f"{KEY}|{SECRET}|{WEB_TOKEN}", log.read_text())


def at_request(start: str, number: int, action: Callable[[], object]) -> Callable[[str], None]:
    count = itertools.count(1)

    def fault(request: str) -> None:
        if request.startswith(start) and next(count) == number:
            action()

    return fault


def test_an_encrypted_cluster_comes_back_in_another_size(site: Site) -> None:
    key = site.folder / "key"
    key.write_text(secrets.token_hex(32))
    encrypted = f"encryption.key=file:{key}"
    a, b, c, d = site.start(4, encrypted, "cluster.replicas=3")
    site.create("books", 10_000, shards=4)
    a.ask("/v1/aliases", {"alias": "current", "collection": "books"})
    a.ask("/v1/keys", {"name": "app", "role": "read"})
    catalog = [a.ask("/v1/aliases"), a.ask("/v1/keys")]
    assert c.await_job(a.ask(f"{BACKUPS}?wait=false", {"name": "monday"}))["state"] == "succeeded"
    first = site.store.take_sent_bytes()

    # Another key, other leaders, and another node that is asked.
    site.rotate(key)
    a.kill()
    a.start()
    a.await_ready()
    site.upsert("books", range(0, 10_000, 100))
    d.ask(BACKUPS, {"name": "tuesday"})
    second = site.store.take_sent_bytes()
    print(f"first backup {first} bytes, after 1 % of changes {second}: {second / first:.1%}")
    assert second < first / 10

    # Without the replicas that were read so far.
    a.kill()
    b.ask(BACKUPS, {"name": "wednesday"})
    print(f"with the source node down {site.store.take_sent_bytes() / first:.1%}")
    c.ask(f"{BACKUPS}/monday", method="DELETE")
    vector = np.float32(site.expected["books"][1]).tobytes()
    for path in site.store.objects():
        assert vector not in site.store.client.open_input_file(path).read()

    for size, backup in [(3, "tuesday"), (1, "wednesday")]:
        node = site.start(size, encrypted)[0]
        site.restore_and_compare(backup)
        assert [node.ask("/v1/aliases"), node.ask("/v1/keys")] == catalog

    # A restored copy rotates its key, and the backups follow only when it claims them.
    def wrapped_keys() -> set[bytes]:
        client = site.store.client
        return {client.open_input_file(path).read() for path in site.store.objects("keys")}

    before = wrapped_keys()
    site.rotate(key)
    assert wrapped_keys() == before
    node.ask("/v1/backup-stores/s3/claim", {})
    assert not wrapped_keys() & before
    node.ask(f"{BACKUPS}/tuesday/verify", {})


def test_backups_resume_after_kills_and_ride_out_503s(site: Site) -> None:
    store = site.store
    [node] = site.start(1, "backups.s3.attempts=3", "backups.compression=zstd")
    site.create("books", 10_000, shards=1)
    site.create("films", 4_000, shards=4)

    store.fault = at_request("PUT /backups/prod/chunks/films", 8, store.kill)
    assert node.ask(BACKUPS, {"name": "monday"}, fails=True)["code"] == "UNAVAILABLE"
    store.start()
    assert node.ask(BACKUPS)["backups"] == []
    sent = [store.take_sent_bytes()]

    store.fault = at_request("PUT /backups/prod/chunks/films", 6, node.kill)
    job = node.ask(f"{BACKUPS}?wait=false", {"name": "monday"})
    node.process.wait(300)
    node.settings.remove("backups.s3.attempts=3")
    node.start()
    node.await_ready()
    assert node.await_job(job)["state"] == "failed"
    sent.append(store.take_sent_bytes())

    chance = random.Random(SEED)
    store.fault = throttle = lambda request: 503 if chance.random() < 0.2 else None
    node.ask(BACKUPS, {"name": "monday"})
    sent.append(store.take_sent_bytes())
    stored = sum(each.size for each in store.client.get_file_info(store.objects()))
    print(f"three attempts sent {sent} bytes for {stored} stored")
    assert sum(sent) < 1.3 * stored
    assert node.ask("/v1/collections/books/snapshots")["snapshots"] == []

    def restart() -> None:
        store.kill()
        store.start()

    site.start(1)
    outage = at_request("GET /backups/prod/chunks/films", 3, restart)
    store.fault = lambda request: outage(request) or throttle(request)
    site.restore_and_compare("monday")


def test_more_than_a_page_of_objects_is_pruned_beside_a_backup(site: Site) -> None:
    store = site.store
    [node] = site.start(1)
    site.create("books", 800, shards=8)
    for day in range(26):
        site.upsert("books", range(750 + 100 * day, 900 + 100 * day))
        node.ask(BACKUPS, {"name": f"day-{day}"})
    before = len(store.objects("chunks/books"))
    assert before > 1000
    assert any("continuation-token" in request for request, _ in store.requests)

    def prune() -> None:
        subprocess.run(
            [LAUNCHER, "backup", "cluster", "prune", "--keep-last=1", f"--node=http://{node.rest}",
             f"--api-key={ADMIN}"], check=True, capture_output=True, env=node.environment)
        node.ask(f"{BACKUPS}/day-25", method="DELETE")
        pruned.set()

    def hold(request: str) -> None:
        if request.startswith("PUT /backups/prod/backups/books/last"):
            held.set()
            pruned.wait(300)

    held, pruned = threading.Event(), threading.Event()
    store.fault = hold
    job = node.ask(f"{BACKUPS}?wait=false", {"name": "last"})
    assert held.wait(300)
    prune()
    assert node.await_job(job)["state"] == "succeeded"

    document = json.load(store.client.open_input_file("backups/prod/backups/books/last.json"))
    used = {chunk for file in document["content"]["files"] for chunk in file["chunks"]}
    assert {Path(path).name for path in store.objects("chunks")} == used
    print(f"{before} chunks before the prune, {len(used)} after it")
    site.start(1)
    site.restore_and_compare("last")


def test_a_web_identity_gives_credentials_that_no_log_shows(site: Site) -> None:
    credentials = site.store.assume_role()
    token = site.folder / "token"
    token.write_text("expired")
    with token_service(credentials) as sts:
        site.credentials = {
            "AWS_WEB_IDENTITY_TOKEN_FILE": str(token),
            "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/backups",
            "AWS_ENDPOINT_URL_STS": f"http://127.0.0.1:{sts.server_port}"}
        [node] = site.start(1, "log.level=trace")
        assert "403 AccessDenied" in node.ask(BACKUPS, fails=True)["detail"]
        token.write_text(WEB_TOKEN)
        # The AWS SDK remembers a refusal for up to five seconds.
        wait(lambda: node.send(BACKUPS)[0] == 200)
        node.ask(BACKUPS, {"name": "monday"})
        sts.shutdown()
    issued = re.findall(rb"<(?:AccessKeyId|SecretAccessKey|SessionToken)>([^<]+)", credentials)
    assert [each in node.log.read_bytes() for each in issued] == [False] * 3
