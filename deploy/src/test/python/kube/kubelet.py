"""Stands in for the kubelets and the DNS of one namespace. Every pod gets a new address."""

import ipaddress
import os
import ssl
import subprocess
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

from .control_plane import ControlPlane
from .https import Endpoint
from .sandbox import Sandbox

# A kubelet's probes verify no certificate.
UNVERIFIED = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
UNVERIFIED.check_hostname, UNVERIFIED.verify_mode = False, ssl.CERT_NONE
BACK_OFF_SECONDS = 8


class Pod:
    """Runs, probes and restarts the container of a pod, until `stopping` is set."""

    def __init__(self, kubelet: Kubelet, manifest: Any, address: str) -> None:
        self.manifest, self.address = manifest, address
        self.name = manifest["metadata"]["name"]
        self.component = manifest["metadata"]["labels"]["app.kubernetes.io/component"]
        self.ready = False
        self.stopping = threading.Event()
        self.process: subprocess.Popen[bytes] | None = None
        self._kubelet = kubelet
        self._path = f"{kubelet.path}/pods/{self.name}"
        self.sandbox = Sandbox(kubelet.plane, manifest, address, kubelet.folder / address)

    def run(self) -> None:
        while not self.stopping.is_set():
            code = self._run_container()
            if self.manifest["spec"]["restartPolicy"] == "Never":
                self._report({"terminated": {"exitCode": code}}, "Failed" if code else "Succeeded")
                return
            self._report({"waiting": {"reason": "CrashLoopBackOff"}})
            self.stopping.wait(BACK_OFF_SECONDS if code > 0 else 0)
        self._kubelet.plane.api("DELETE", self._path, {"gracePeriodSeconds": 0})

    def kill(self) -> None:
        if self.process:
            self.process.kill()

    def _run_container(self) -> int:
        log = self._kubelet.log(self.name if self.component == "node" else self.component)
        with self._kubelet.holding_starts:
            self.process = self.sandbox.start(self._kubelet.hosts, log)
        with self.process:
            try:
                self._report({"running": {}})
                self._watch(self.process)
                self.ready = False
                self.process.terminate()
                return self.process.wait(self.manifest["spec"]["terminationGracePeriodSeconds"])
            finally:
                self.kill()

    def _watch(self, process: subprocess.Popen[bytes]) -> None:
        readiness = self.sandbox.container.get("readinessProbe", {})
        started, failures = False, 0
        while process.poll() is None and not self.stopping.wait(readiness.get("periodSeconds", 1)):
            started = started or (self._probe("startupProbe") and self._probe("livenessProbe"))
            failures = 0 if started and self._probe("readinessProbe") else failures + 1
            ready = failures == 0 or (self.ready and failures < readiness["failureThreshold"])
            if ready != self.ready:
                self.ready = ready
                self._report({"running": {}})

    def _probe(self, kind: str) -> bool:
        container = self.sandbox.container
        if kind not in container:
            return True
        get = container[kind]["httpGet"]
        assert get["scheme"] == "HTTPS"
        (port,) = (p["containerPort"] for p in container["ports"] if p["name"] == get["port"])
        return Endpoint((self.address, port), self.address, UNVERIFIED).answers(get["path"])

    def _report(self, state: Any, phase: str = "Running") -> None:
        container = {"name": self.sandbox.container["name"], "ready": self.ready, "state": state}
        self._kubelet.plane.api("PATCH", f"{self._path}/status", {"status": {
            "phase": phase, "podIP": self.address, "containerStatuses": [container],
            "conditions": [{"type": "Ready", "status": str(self.ready)}]}})


class Kubelet:
    def __init__(self, plane: ControlPlane, namespace: str, folder: Path) -> None:
        self.plane, self.namespace, self.folder = plane, namespace, folder
        self.path = f"/api/v1/namespaces/{namespace}"
        self.cluster_domain = "cluster.local"
        self.hosts = folder / "hosts"
        self.hosts.touch()
        self.pods: dict[str, Pod] = {}
        # For each node that was told to stop, how many others were ready.
        self.ready_at_stops: list[int] = []
        # Pods have fixed ports, so each test process takes its own part of 127.0.0.0/8.
        self._addresses = ipaddress.ip_network(
            (int(ipaddress.ip_address("127.64.0.0")) + os.getpid() % 2**15 * 256, 24)).hosts()
        # No container starts while a test holds this.
        self.holding_starts = threading.Lock()
        self._closing = threading.Event()
        self._threads = ThreadPoolExecutor(32)
        self._runs: list[Future[None]] = []
        self._loop = self._threads.submit(self._run)

    def log(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def running(self, component: str) -> list[Pod]:
        self.raise_failure()
        pods = (pod for pod in self.pods.values() if pod.component == component)
        return sorted((pod for pod in pods if not pod.stopping.is_set()), key=lambda pod: pod.name)

    def ready_nodes(self) -> list[Pod]:
        return [pod for pod in self.running("node") if pod.ready]

    def raise_failure(self) -> None:
        for thread in [self._loop, *self._runs]:
            if thread.done():
                thread.result()

    def close(self) -> None:
        self._closing.set()
        try:
            self._loop.result()
        finally:
            for pod in self.pods.values():
                pod.stopping.set()
                pod.kill()
            self._threads.shutdown()

    def _run(self) -> None:
        while not self._closing.wait(1):
            found = self.plane.api("GET", f"{self.path}/pods?fieldSelector=spec.nodeName!=")
            manifests = {each["metadata"]["uid"]: each for each in found["items"]}
            self.pods = {uid: pod for uid, pod in self.pods.items() if uid in manifests}
            for uid, manifest in manifests.items():
                self._sync(uid, manifest)
            self._publish_names()

    def _sync(self, uid: str, manifest: Any) -> None:
        if uid not in self.pods:
            # Replaced, not changed: other threads read it.
            self.pods = self.pods | {uid: Pod(self, manifest, str(next(self._addresses)))}
            self._runs.append(self._threads.submit(self.pods[uid].run))
        pod = self.pods[uid]
        if "deletionTimestamp" in manifest["metadata"] and not pod.stopping.is_set():
            pod.stopping.set()
            if pod.component == "node":
                self.ready_at_stops.append(len(self.ready_nodes()))

    def _publish_names(self) -> None:
        lines = ["127.0.0.1 localhost"]
        for service in self.plane.api("GET", f"{self.path}/services")["items"]:
            name, spec = service["metadata"]["name"], service["spec"]
            domain = f"{name}.{self.namespace}.svc.{self.cluster_domain}"
            for pod in self.pods.values():
                selected = spec["selector"].items() <= pod.manifest["metadata"]["labels"].items()
                if selected and (pod.ready or spec.get("publishNotReadyAddresses")):
                    own = pod.manifest["spec"].get("subdomain") == name
                    lines.append(f"{pod.address} {f'{pod.name}.' if own else ''}{domain}")
        draft = self.hosts.with_suffix(".new")
        draft.write_text("\n".join(lines) + "\n")
        draft.replace(self.hosts)
