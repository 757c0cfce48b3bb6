"""The chart and the operator on a real control plane, with real nodes."""

import secrets
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest
from kube.control_plane import ZONES, ControlPlane
from kube.helm import PRODUCTION, ROOT, HelmError
from kube.https import StatusError, self_signed, until
from kube.kubelet import Kubelet
from kube.release import Release

# The operator asks /readyz by name, which a node on loopback allows only under localhost.
LOOPBACK_DOMAIN = "cluster.localhost"
DISK_KEY = secrets.token_hex()

pytestmark = [
    pytest.mark.slow,  # They start some forty JVMs.
    pytest.mark.skipif(sys.platform != "linux", reason="needs all of 127.0.0.0/8"),
]


@pytest.fixture(scope="module")
def plane(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    with ExitStack() as stack:
        yield ControlPlane(tmp_path_factory.mktemp("kubernetes"), stack)


@pytest.fixture
def release(plane: ControlPlane, tmp_path: Path) -> Iterator[Release]:
    labels = {"pod-security.kubernetes.io/enforce": "restricted"}
    metadata = {"generateName": "test-", "labels": labels}
    namespace = plane.api("POST", "/api/v1/namespaces", {"metadata": metadata})["metadata"]["name"]
    with closing(Kubelet(plane, namespace, tmp_path)) as kubelet:
        yield Release(kubelet)


def assert_refused(release: Release, message: str, **values: Any) -> None:
    with pytest.raises(HelmError, match=message):
        release.upgrade(**values)


def install_defaults(release: Release, **values: Any) -> None:
    release.install(**values)
    release.await_nodes(values.get("nodes", 3))
    release.connect("vicinal-tls", "vicinal-admin-key")
    release.create_books(shards=1)
    release.assert_nothing_lost()


def test_a_standalone_node_does_not_become_a_cluster(release: Release) -> None:
    install_defaults(release, nodes=1)

    assert_refused(release, "do not convert", nodes=3)


def test_an_upgrade_turns_automatic_splits_neither_on_nor_off(release: Release) -> None:
    def splits() -> bool:
        found = release.api("GET", release.path_of("apps/v1", "statefulsets/vicinal"))
        annotations = found["spec"]["template"]["metadata"]["annotations"]
        return "split-size" in annotations["vicinal.io/config"]

    release.install(nodes=1, updateStrategy="OnDelete")
    release.upgrade()
    assert splits()

    # As if an earlier chart had installed it.
    release.api("DELETE", f"{release.path}/configmaps/vicinal-splits")
    release.upgrade()
    assert not splits()
    release.await_nodes(1)


def test_helm_alone_forms_a_cluster_that_outlives_its_addresses(release: Release) -> None:
    install_defaults(release)
    first = release.await_nodes(3)
    assert release.cluster()["voters"] == ["vicinal-0", "vicinal-1", "vicinal-2"]
    assert_refused(release, "Helm alone cannot move shards", nodes=5)
    assert_refused(release, "cannot be set or removed", encryption={"existingSecret": "key"})
    assert_refused(release, "switch to a copy", tls={"existingSecret": "other"})
    assert_refused(release, "expand the volume claims", storage={"size": "20Gi"})
    assert_refused(release, "--cascade=orphan statefulset vicinal", operator={"enabled": True})

    # All addresses change at once.
    release.helm("uninstall")
    until(lambda: not release.kubelet.pods, "the pods to stop")
    with pytest.raises(HelmError, match="there are volumes of 3"):
        release.install(nodes=4)
    release.install()
    second = release.await_nodes(3)
    assert not {pod.address for pod in first} & {pod.address for pod in second}
    release.assert_nothing_lost()

    # One changes while the others run, and that node has lost its volume too.
    with release.under_writes():
        with release.kubelet.holding_starts:
            release.api("DELETE", f"{release.path}/persistentvolumeclaims/data-vicinal-0")
            release.api("DELETE", f"{release.path}/pods/vicinal-0")
            until(lambda: second[0] not in release.kubelet.pods.values(), "the pod to stop")
            assert_refused(release, "pod vicinal-0 is not ready", image={"tag": "next"})
        release.await_nodes(3)


def test_the_operator_takes_over_from_helm(release: Release) -> None:
    release.kubelet.cluster_domain = LOOPBACK_DOMAIN
    install_defaults(release, clusterDomain=LOOPBACK_DOMAIN)

    with release.under_writes():
        stateful_set = release.path_of("apps/v1", "statefulsets/vicinal")
        release.api("DELETE", stateful_set, {"propagationPolicy": "Orphan"})
        until(lambda: not release.api.answers(stateful_set), "the StatefulSet to go")
        release.upgrade(operator={"enabled": True})
        release.await_status("3 nodes are ready")

    assert release.kubelet.ready_at_stops == [2, 2, 2]
    assert_refused(release, "orphan vicinalcluster,statefulset", operator={"enabled": False})


@pytest.fixture
def store(release: Release, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    """MinIO, and the Secret with its credentials."""
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    monkeypatch.syspath_prepend(ROOT / "server/src/test/python")
    from s3_store import KEY, SECRET, Store

    release.create_secret("vicinal-s3", {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": SECRET})
    with Store(tmp_path) as store:
        store.start()
        yield store
        store.kill()
        store.shutdown()


def new_certificate(release: Release) -> dict[str, str]:
    hosts = f"vicinal.{release.domain}", f"*.vicinal-peers.{release.domain}"
    certificate, key = self_signed(release.kubelet.folder, *hosts)
    return {"tls.crt": certificate.read_text(), "tls.key": key.read_text()}


def install_production(release: Release, store: Any) -> None:
    release.kubelet.cluster_domain = LOOPBACK_DOMAIN
    tls = new_certificate(release)
    release.create_secret("vicinal-certificate", tls | {"ca.crt": tls["tls.crt"]})
    release.create_secret("vicinal-admin", {"key": f"{secrets.token_hex()}\n"})
    release.create_secret("vicinal-disks", dict.fromkeys(["key", "former-key"], DISK_KEY))
    s3 = {"uri": "s3://backups/prod", "endpoint": f"http://{store.address}", "region": "us-east-1"}
    release.install(
        PRODUCTION, clusterDomain=LOOPBACK_DOMAIN, config={"backups": {"s3": s3}},
        encryption={"existingSecret": "vicinal-disks"})
    release.await_status("3 nodes are ready")
    release.connect("vicinal-certificate", "vicinal-admin")
    release.create_books(shards=2)


def test_the_backup_job_and_the_operator_follow_new_secrets(release: Release, store: Any) -> None:
    install_production(release, store)
    release.assert_nothing_lost()
    tls = new_certificate(release)
    release.update_secret("vicinal-certificate", tls | {"ca.crt": tls["tls.crt"]})
    release.update_secret("vicinal-admin", {"key": f"{'a' * 32}\n{'b' * 32}\n"})
    release.connect("vicinal-certificate", "vicinal-admin")
    for pod in release.await_nodes(3):
        until(lambda pod=pod: release.endpoint(pod).answers("/v1/cluster"), "the new secrets")

    # A new generation of the resource, which changes no pod.
    resource = release.path_of("vicinal.io/v1alpha1", "vicinalclusters/vicinal")
    release.api("PATCH", resource, {"spec": {"statefulSet": {"revisionHistoryLimit": 5}}})
    release.await_status("3 nodes are ready")
    with pytest.raises(StatusError, match="storage and encryption cannot change"):
        release.api("PATCH", resource, {"spec": {"volumes": "1Ti"}})

    schedule = release.api("GET", release.path_of("batch/v1", "cronjobs/vicinal-backup"))
    jobs = release.path_of("batch/v1", "jobs")
    release.api("POST", jobs, schedule["spec"]["jobTemplate"] | {"metadata": {"name": "now"}})
    outcome = until(
        lambda: {"succeeded", "failed"} & {*release.api("GET", f"{jobs}/now")["status"]}, "the job")
    assert outcome == {"succeeded"}, release.kubelet.log("backup").read_text()
    assert any("scheduled-" in name for name in store.objects())


def change(release: Release, kills: list[str], nodes: int, **values: Any) -> None:
    """Upgrades the release under writes, and kills the operator after each of some steps."""
    log = release.kubelet.log("operator")
    start = len(log.read_text())
    with release.under_writes():
        release.upgrade(nodes=nodes, **values)
        for step in kills:
            until(lambda step=step: step in log.read_text()[start:], f"'{step}' in {log}")
            (operator,) = until(lambda: release.kubelet.running("operator"), "the operator")
            operator.kill()
        release.await_status(f"{nodes} nodes are ready")

    cluster = release.cluster()
    zones = {node["name"]: node["zone"] for node in cluster["nodes"]}
    loads = Counter(node for shard in cluster["shards"] for node in shard["nodes"])
    assert sorted(loads) == sorted(zones) == cluster["voters"]
    assert len(zones) == len(release.kubelet.running("node")) == nodes
    assert all(sorted(map(zones.get, shard["nodes"])) == ZONES for shard in cluster["shards"])


def test_the_operator_scales_and_upgrades_under_writes(release: Release, store: Any) -> None:
    install_production(release, store)
    stops = release.kubelet.ready_at_stops

    change(release, ["adding", "balancing"], nodes=5)
    assert stops == []

    change(release, ["draining", "removing"], nodes=3)
    left = release.claims()
    retired = [name for name, claim in left.items() if "vicinal.io/retired" in claim["labels"]]
    assert retired == ["data-vicinal-3", "data-vicinal-4"]

    # One node misses the rotation of the encryption key, and the next one never has the old key.
    with release.under_writes():
        with release.kubelet.holding_starts:
            release.await_nodes(3)[1].kill()
            release.await_nodes(2)
            release.update_secret("vicinal-disks", {"key": (disk_key := secrets.token_hex())})
        for log in (release.kubelet.log(pod.name) for pod in release.await_nodes(3)):
            until(lambda log=log: "no other is needed" in log.read_text(), f"the new key in {log}")
        release.update_secret("vicinal-disks", {"former-key": disk_key})

    change(release, [], nodes=4)
    replaced = [name for name, new in release.claims().items() if new["uid"] != left[name]["uid"]]
    assert replaced == ["data-vicinal-3"]

    # A template that cannot start costs one node, and the next upgrade begins with that one.
    stops.clear()
    with release.under_writes():
        release.upgrade(config={"log": {"level": "loud"}})
        release.await_status("CrashLoopBackOff")
        assert stops == [3]
    change(release, ["restarting"], 4, image={"tag": "next"}, config={"log": {"level": "info"}})
    assert stops == [3] * 5
    for pod in release.await_nodes(4):
        assert pod.manifest["spec"]["containers"][0]["image"] == "vicinal:next"
    assert "forbidden" not in release.kubelet.log("operator").read_text().lower()
