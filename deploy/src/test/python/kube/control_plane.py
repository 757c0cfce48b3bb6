"""etcd, kube-apiserver, kube-controller-manager and kube-scheduler from conda-forge."""

import json
import secrets
import socket
import ssl
import subprocess
from contextlib import ExitStack
from pathlib import Path

import conda_forge

from .https import Endpoint, self_signed, until

ETCD, KUBERNETES = "etcd=3.4.16", "kubernetes-server=1.34.3"
CONTROLLERS = (
    "statefulset,deployment,replicaset,job,disruption,garbagecollector,serviceaccount,"
    "persistentvolume-binder,pvc-protection"
)
ZONE, ZONES = "topology.kubernetes.io/zone", ["a", "b", "c"]
DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"


class ControlPlane:
    """With RBAC, six hosts in three zones, and volumes that are folders. `stack` stops it."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.folder, self._stack = folder, stack
        self._certificate, key = self_signed(folder)
        with ExitStack() as held:
            port, clients, peers = (
                held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
                for _ in range(3))
        tls = ssl.create_default_context(cafile=self._certificate)
        self.api = Endpoint(("127.0.0.1", port), "127.0.0.1", tls, secrets.token_hex())
        self.kubeconfig = self.write_kubeconfig(folder, self.api.token)
        (folder / "tokens").write_text(f"{self.api.token},admin,admin,system:masters\n")

        etcd, peer = f"http://127.0.0.1:{clients}", f"http://127.0.0.1:{peers}"
        self._start(
            "etcd", ETCD, f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
            f"--initial-cluster=default={peer}", "--unsafe-no-fsync")
        self._start(
            "kube-apiserver", KUBERNETES, f"--etcd-servers={etcd}", f"--secure-port={port}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
            f"--tls-cert-file={self._certificate}", f"--tls-private-key-file={key}",
            f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}",
            "--service-account-issuer=test", "--token-auth-file=tokens",
            "--authorization-mode=RBAC", "--disable-admission-plugins=TaintNodesByCondition",
            "--enable-admission-plugins=OwnerReferencesPermissionEnforcement")
        until(lambda: self.api.answers("/readyz"), f"the API server; see {folder}")
        client = (f"--kubeconfig={self.kubeconfig}", "--secure-port=0", "--leader-elect=false")
        self._start("kube-controller-manager", KUBERNETES, *client, f"--controllers={CONTROLLERS}")
        self._start("kube-scheduler", KUBERNETES, *client)
        self._add_hosts_and_volumes()
        self._add_monitoring_kinds()

    def write_kubeconfig(self, folder: Path, token: str) -> Path:
        server = f"https://127.0.0.1:{self.api.address[1]}"
        cluster = {"server": server, "certificate-authority": str(self._certificate)}
        file = folder / "kubeconfig"
        file.touch(0o600)
        file.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        }))
        return file

    def _start(self, name: str, package: str, *arguments: str) -> None:
        with (self.folder / f"{name}.log").open("w") as log:
            process = subprocess.Popen(
                [conda_forge.program(name, package), *arguments],
                cwd=self.folder, env={"GOGC": "400"}, stdout=log, stderr=log)
        self._stack.enter_context(process)
        self._stack.callback(process.kill)

    def _add_hosts_and_volumes(self) -> None:
        for number, zone in enumerate(ZONES * 2):
            name = f"host-{number}"
            labels = {"kubernetes.io/hostname": name, ZONE: zone}
            self.api("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": labels},
                "status": {"capacity": {"cpu": "64", "memory": "256Gi", "pods": "99"}}})
        self.api("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "zonal", "annotations": {DEFAULT_CLASS: "true"}},
            "provisioner": "kubernetes.io/no-provisioner",
            "volumeBindingMode": "WaitForFirstConsumer"})
        for number, zone in enumerate(ZONES * 8):
            name = f"volume-{number}"
            in_zone = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": [zone]}]}
            (self.folder / name).mkdir()
            self.api("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": name},
                "spec": {
                    "capacity": {"storage": "1Ti"}, "accessModes": ["ReadWriteOnce"],
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [in_zone]}},
                    "storageClassName": "zonal", "hostPath": {"path": str(self.folder / name)}}})

    def _add_monitoring_kinds(self) -> None:
        """The kinds of the Prometheus Operator, without their schemas."""
        group = "monitoring.coreos.com"
        schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        version = {"name": "v1", "served": True, "storage": True}
        for kind in ("ServiceMonitor", "PrometheusRule"):
            plural = f"{kind.lower()}s"
            self.api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
                "metadata": {"name": f"{plural}.{group}"},
                "spec": {
                    "group": group, "scope": "Namespaced",
                    "names": {"kind": kind, "plural": plural},
                    "versions": [version | {"schema": {"openAPIV3Schema": schema}}]}})
