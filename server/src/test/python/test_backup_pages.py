"""Runs the commands of the pages about backups and damage on three nodes."""

import json
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from process_cluster import NODES, ProcessCluster, await_value, commands
from s3_store import KEY, REGION, SECRET, Store

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="reserves ports as only Linux can")

BOOKS = "/v1/collections/books"
DATA = "/var/lib/vicinal"
TEXTS = {number: f"books-text-{number:05}" for number in range(200)}
FAILED, IN_USE = 1, 4


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ProcessCluster]:
    """Each test leaves all nodes ready, with `TEXTS` in `books`."""
    with ProcessCluster(tmp_path_factory.mktemp("cluster"), {}) as nodes:
        start_with_books(nodes)
        yield nodes


def start_with_books(cluster: ProcessCluster) -> None:
    cluster.start()
    cluster.shell("bin/vicinal collections create books --vector v:2:dot --attribute t:string")
    write(cluster, TEXTS)


def write(cluster: ProcessCluster, values: dict[int, str], node: str = "a") -> None:
    records = [{"id": number, "vectors": {"v": [number, 1]}, "attributes": {"t": text}}
               for number, text in values.items()]
    cluster.rest(f"{BOOKS}/records", {"records": records}, node)


def texts(cluster: ProcessCluster, node: str) -> dict[int, str]:
    found = json.loads(cluster.rest(f"{BOOKS}/records/get", {"ids": list(TEXTS)}, node))
    return {each["id"]: each["attributes"]["t"] for each in found["records"]}


def follow(cluster: ProcessCluster, heading: str, status: int = 0) -> str:
    return cluster.shell("".join(commands("operations/backups.md", heading)), status=status)


def lose_all_disks(cluster: ProcessCluster) -> None:
    cluster.kill(NODES)
    for node in NODES:
        shutil.rmtree(cluster.path(node, DATA))
    cluster.start()


def leader(cluster: ProcessCluster) -> str:
    logs = json.loads(cluster.rest("/v1/cluster"))["logs"]
    return str(next(log["leader"] for log in logs if "books" in log["name"]))


def flip_a_bit(cluster: ProcessCluster, node: str) -> Path:
    await_value(lambda: texts(cluster, node), TEXTS)
    cluster.rest(f"{BOOKS}/flush", {}, node)
    files = cluster.path(node, DATA).glob("collection-*/shard-0/segment-*/rows.arrow")
    [rows] = [file for file in files if b"text-00007" in file.read_bytes()]
    with rows.open("r+b") as file:
        file.seek(rows.read_bytes().index(b"text-00007"))
        file.write(b"text-00006")
    return rows


@pytest.mark.slow  # RepairIT repairs a damaged leader in one process.
def test_a_damaged_leader_is_repaired_while_its_node_answers(cluster: ProcessCluster) -> None:
    damaged = leader(cluster)
    rows = flip_a_bit(cluster, damaged)

    # The backup finds the damage, and reads another replica.
    cluster.rest("/v1/cluster/backups", {"name": "despite-damage"}, damaged)

    assert str(rows) in cluster.output(damaged)
    assert cluster.rest("/readyz", node=damaged) == "ready\n"
    write(cluster, {0: "meanwhile"}, damaged)
    assert texts(cluster, damaged) == TEXTS | {0: "meanwhile"}
    [status] = commands("operations/runbooks.md", "A replica is damaged")
    repaired = "damaged now: 0\nrepaired since the start: 1"
    await_value(lambda: repaired in cluster.shell(status, damaged), True)
    assert texts(cluster, damaged) == TEXTS | {0: "meanwhile"}
    write(cluster, {0: TEXTS[0]})
    cluster.shell("bin/vicinal backup cluster delete despite-damage", damaged)


@pytest.mark.slow  # It restarts a node.
def test_a_node_with_a_damaged_catalog_is_rebuilt(cluster: ProcessCluster) -> None:
    cluster.kill("c")
    cluster.path("c", DATA).joinpath("catalog.json").write_text("{}")

    [check] = commands("operations/check.md", "Checking a data directory for corruption")
    assert "catalog.json" in cluster.shell(check, "c", FAILED)
    [move_aside] = commands("operations/runbooks.md", "A node does not start because of damage")
    cluster.shell(move_aside, "c")
    cluster.start("c")

    assert texts(cluster, "c") == TEXTS


def test_a_collection_is_backed_up_and_restored(cluster: ProcessCluster) -> None:
    follow(cluster, "Backup and restore")
    write(cluster, {0: "a mistake"})

    assert "restored books with 200 records" in follow(cluster, "Restoring a backup")

    await_value(lambda: [texts(cluster, node) for node in NODES], [TEXTS] * 3)
    assert "is sound" in follow(cluster, "Scheduled backups")


@pytest.mark.slow  # It restarts all nodes; BackupPruningTest has the same on one.
def test_the_schedule_of_an_empty_cluster_waits_for_the_restore(cluster: ProcessCluster) -> None:
    assert "monday is sound" in follow(cluster, "Cluster backups")
    lose_all_disks(cluster)

    assert "backup claim directory" in follow(cluster, "Scheduled backups", IN_USE)
    follow(cluster, "Replacing a lost cluster")

    await_value(lambda: [texts(cluster, node) for node in NODES], [TEXTS] * 3)
    assert "collections [books]" in follow(cluster, "Scheduled backups")


@pytest.mark.slow  # It needs a cluster of its own.
def test_a_patch_that_finds_its_leader_damaged_goes_to_the_next(tmp_path: Path) -> None:
    with ProcessCluster(tmp_path, {}) as cluster:
        start_with_books(cluster)
        damaged = leader(cluster)
        sound = NODES.replace(damaged, "")
        flip_a_bit(cluster, damaged)

        patch = {"patch": {"id": 7, "vectors": {"v": [0, 2]}}}
        cluster.rest(f"{BOOKS}/records/write", {"changes": [patch]}, sound[0])

        assert texts(cluster, sound[1]) == TEXTS
        await_value(lambda: "replaced by a copy" in cluster.output(damaged), True)


@pytest.mark.slow  # It needs a cluster of its own.
def test_a_node_that_starts_damaged_becomes_ready_and_repairs_itself(tmp_path: Path) -> None:
    with ProcessCluster(tmp_path, {}) as cluster:
        start_with_books(cluster)
        rows = flip_a_bit(cluster, "c")
        cluster.kill("c")
        cluster.start("c")

        assert str(rows) in cluster.output("c") and "other replicas" in cluster.output("c")
        assert texts(cluster, "c") == TEXTS
        await_value(lambda: "replaced by a copy" in cluster.output("c"), True)
        assert texts(cluster, "c") == TEXTS


@pytest.mark.slow  # It needs MinIO.
def test_a_bucket_is_restored_and_claimed(tmp_path: Path) -> None:
    credentials = tmp_path / "credentials"
    credentials.write_text(f"[default]\naws_access_key_id={KEY}\naws_secret_access_key={SECRET}\n")
    with Store(tmp_path) as store, ProcessCluster(tmp_path, {
        "backups.directory": "",
        "backups.s3.uri": "s3://backups/prod",
        "backups.s3.region": REGION,
        "backups.s3.endpoint": f"http://{store.address}",
        "backups.s3.credentials-file": credentials,
    }) as cluster:
        cluster.callback(store.shutdown)
        store.start()
        cluster.callback(store.kill)
        start_with_books(cluster)
        cluster.rest("/v1/cluster/backups", {"name": "nightly-20261207T030000Z"})
        lose_all_disks(cluster)

        assert "backup claim s3" in follow(cluster, "Scheduled backups", IN_USE)
        cluster.shell("".join(commands("operations/s3.md", "One cluster owns a prefix")))

        await_value(lambda: [texts(cluster, node) for node in NODES], [TEXTS] * 3)
        assert "collections [books]" in follow(cluster, "Scheduled backups")
