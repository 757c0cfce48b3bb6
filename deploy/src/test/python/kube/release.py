"""A release of the chart in its own namespace, as an administrator and a client see it."""

import base64
import itertools
import random
import ssl
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

from .helm import CHART, helm
from .https import FAILURES, Endpoint, until
from .kubelet import Kubelet, Pod

BOOKS = "/v1/collections/books"
SCAN = f"{BOOKS}/scan?consistency=linearizable"


class Release:
    def __init__(self, kubelet: Kubelet) -> None:
        self.kubelet, self.api, self.path = kubelet, kubelet.plane.api, kubelet.path
        self.acknowledged: set[int] = set()
        self.failed_writes = 0
        self._batches = itertools.count(step=5)

    @property
    def domain(self) -> str:
        return f"{self.kubelet.namespace}.svc.{self.kubelet.cluster_domain}"

    def helm(self, command: str, *arguments: str, **values: Any) -> str:
        return helm(
            command, "vicinal", *arguments, f"--namespace={self.kubelet.namespace}",
            f"--kubeconfig={self.kubelet.plane.kubeconfig}", **values)

    def install(self, *arguments: str, **values: Any) -> None:
        self.helm("install", str(CHART), *arguments, **values)

    def upgrade(self, **values: Any) -> None:
        self.helm("upgrade", str(CHART), "--reuse-values", **values)

    def path_of(self, group: str, rest: str) -> str:
        return f"/apis/{group}/namespaces/{self.kubelet.namespace}/{rest}"

    def create_secret(self, name: str, data: dict[str, str]) -> None:
        self.api("POST", f"{self.path}/secrets", {"metadata": {"name": name}, "stringData": data})

    def update_secret(self, name: str, data: dict[str, str]) -> None:
        self.api("PATCH", f"{self.path}/secrets/{name}", {"stringData": data})
        for pod in self.kubelet.running("node") + self.kubelet.running("operator"):
            pod.sandbox.sync_secrets()

    def claims(self) -> dict[str, Any]:
        found = self.api("GET", f"{self.path}/persistentvolumeclaims")["items"]
        return {claim["metadata"]["name"]: claim["metadata"] for claim in found}

    def await_nodes(self, count: int) -> list[Pod]:
        until(lambda: len(self.kubelet.ready_nodes()) == count, "ready pods")
        return self.kubelet.ready_nodes()

    def await_status(self, text: str) -> None:
        """Waits until the operator says something of the latest spec."""
        def says() -> bool:
            self.kubelet.raise_failure()
            found = self.api("GET", self.path_of("vicinal.io/v1alpha1", "vicinalclusters/vicinal"))
            current = found["status"]["observedGeneration"] == found["metadata"]["generation"]
            return current and text in found["status"]["conditions"][0]["message"]

        until(says, f"the status '{text}'; see {self.kubelet.log('operator')}")

    def connect(self, tls_secret: str, key_secret: str) -> None:
        self._tls = ssl.create_default_context(cadata=self._secret(tls_secret, "ca.crt"))
        self._key = self._secret(key_secret, "key").split()[0]

    def _secret(self, name: str, key: str) -> str:
        data = self.api("GET", f"{self.path}/secrets/{name}")["data"]
        return base64.b64decode(data[key]).decode()

    def endpoint(self, pod: Pod) -> Endpoint:
        return Endpoint((pod.address, 8740), f"vicinal.{self.domain}", self._tls, self._key)

    def rest(self, method: str, path: str, body: Any = None) -> Any:
        """Like the Service, calls any pod that is ready."""
        pod = random.choice(until(self.kubelet.ready_nodes, "a ready pod"))
        return self.endpoint(pod)(method, path, body)

    def cluster(self) -> Any:
        return self.rest("GET", "/v1/cluster?consistency=linearizable")

    def create_books(self, shards: int) -> None:
        books = {"name": "books", "vectors": {"v": {"dimension": 2, "metric": "dot"}}}
        self.rest("POST", "/v1/collections", books | {"shards": shards})

    def write(self) -> bool:
        ids = range(first := next(self._batches), first + 5)
        records = [{"id": n, "vectors": {"v": [n, 1]}} for n in ids]
        try:
            self.rest("POST", f"{BOOKS}/records", {"records": records})
        except FAILURES as failure:
            self.failed_writes += 1
            print(f"a write failed: {failure}")
            return False
        self.acknowledged.update(ids)
        return True

    @contextmanager
    def under_writes(self) -> Iterator[None]:
        """Writes while the block runs, and then checks that nothing is lost."""
        before, done = len(self.acknowledged), threading.Event()

        def keep_writing() -> None:
            while not done.wait(0.5):
                self.write()

        with ThreadPoolExecutor(1) as thread:
            writer = thread.submit(keep_writing)
            try:
                yield
            finally:
                done.set()
            writer.result()
        assert len(self.acknowledged) > before
        self.assert_nothing_lost()

    def assert_nothing_lost(self) -> None:
        until(self.write, "a write")
        expected = {n: [n, 1] for n in self.acknowledged}
        for pod in self.kubelet.ready_nodes():
            page = self.endpoint(pod)("POST", SCAN, {"limit": 10000})
            found = {record["id"]: record["vectors"]["v"] for record in page["records"]}
            assert {n: found.get(n) for n in expected} == expected, pod.name
        print(f"{len(expected)} acknowledged records are there; {self.failed_writes} writes failed")
