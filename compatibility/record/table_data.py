"""Tables with composite keys, partition keys and nested types, and their cluster backups.

One backup is in a directory. The other is in S3, whose objects become the files of `bucket`.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import s3_store
from node_data import Collection, Record, describe, encryption_setting
from pyarrow.fs import copy_files
from release import Node, Release

# Two values of each type; every third record has none.
COLUMNS: dict[str, tuple[str, Any, Any]] = {
    "tiny": ("int8", -128, 127),
    "small": ("int16", -32768, 7),
    "price": ("decimal(9,2)", -1234567.89, 0.01),
    "wide": ("decimal(38,0)", 10**38 - 1, -1),
    "code": ("varchar(4)", "grün", ""),
    "uuid": ("uuid", "123e4567-e89b-12d3-a456-426614174000", "-".join(
        "f" * digits for digits in (8, 4, 4, 4, 12))),
    "time": ("time", "23:59:59.999999", "00:00:01"),
    "local time": ("timestamp_ntz", "1969-12-31T23:59:59.999999", "2024-02-29T12:00:01"),
    "grid": ("list<list<int32 nullable>>", [[1, None], []], []),
    "counts": ("map<string, int64>", {"a": 2**53 + 1, "": -1}, {}),
    "Author": ('struct<name: string, "born in": list<date>>',
               {"name": "Ö", "born in": ["1775-12-16"]}, {"name": "", "born in": []}),
    "anything": ("variant", {"a": [1, "b", None]}, "text"),
}


def chunk(number: int) -> Record:
    """A record whose partition key is part of its composite primary key."""
    key = {"tenant": f"tenant {number % 4}", "chunk": number}
    values = {
        name: column[choice]
        for position, (name, column) in enumerate(COLUMNS.items())
        if (choice := (number + position) % 3)
    }
    vectors = {"vectors": {"v": [float(number), 1.0]}} if number % 5 else {}
    return {"id": tuple(key.values()), "attributes": key | values, **vectors}


def note(number: int) -> Record:
    """A record whose partition key is outside its primary key."""
    attributes = {"tenant": f"tenant {number % 4}"}
    return {"id": number, "vectors": {"v": [float(number), 1.0]}, "attributes": attributes}


def write_tables(node: Node) -> dict[str, list[Record]]:
    """Leaves segments, both backups of a snapshot, and unsealed writes."""
    field = {"dimension": 2, "metric": "euclidean"}
    partitioned = {"shards": 2, "partitionKey": "tenant"}
    types = {name: column[0] for name, column in COLUMNS.items()}
    chunks = Collection(node, partitioned | {
        "name": "chunks",
        "primaryKey": ["tenant", "chunk"],
        "columns": ["chunk", *types, "v", "tenant"],
        "vectors": {"v": field | {"nullable": True, "elementType": "float64"}},
        "attributes": {"tenant": "string", "chunk": "int32"} | types,
        "comments": {"price": "in €"},
        "properties": {"owner.team": "search"},
    })
    notes = Collection(node, partitioned | {
        "name": "notes", "vectors": {"v": field}, "attributes": {"tenant": "string"}})
    tables = {chunks: chunk, notes: note}
    for table, record in tables.items():
        table.upsert([record(number) for number in range(20)])
        table.post("flush", {})
        table.delete(record(3)["id"])
        table.post("snapshots", {"name": "monday"})
    for store in ("directory", "s3"):
        node.request(f"/v1/cluster/backups?store={store}", {"name": store})
    monday = {f"{table.name}@monday": table.contents() for table in tables}

    for table, record in tables.items():
        table.upsert([record(number) for number in range(18, 26)])
        table.delete(record(7)["id"])
    for number in range(8, 12):
        notes.patch(number, tenant="moved")
    return monday | {table.name: table.contents() for table in tables}


@contextmanager
def object_store(work: Path, section: str) -> Iterator[tuple[s3_store.Store, list[str]]]:
    """Runs MinIO, and yields it with the settings for it in a section of a node's options."""
    work.mkdir()
    credentials = work / "credentials"
    credentials.write_text(
        f"[default]\naws_access_key_id={s3_store.KEY}\naws_secret_access_key={s3_store.SECRET}\n")
    store = s3_store.Store(work)
    store.start()
    try:
        yield store, [
            f"{section}.s3.region={s3_store.REGION}",
            f"{section}.s3.endpoint=http://{store.address}",
            f"{section}.s3.credentials-file={credentials}",
        ]
    finally:
        store.kill()


@contextmanager
def bucket(work: Path, copy: Path) -> Iterator[list[str]]:
    """Yields a node's settings for backups in MinIO, and then copies its objects to a folder."""
    with object_store(work / "backup-store", "backups") as (store, settings):
        yield ["backups.s3.uri=s3://backups/prod", *settings]
        copy.mkdir()
        copy_files("backups/prod", str(copy), source_filesystem=store.client)


def write(release: Release, folder: Path) -> None:
    (folder / "backups").mkdir()
    settings = [encryption_setting(folder), f"backups.directory={folder / 'backups'}"]
    with (
        # MinIO rejects requests from the future.
        bucket(folder.parent, folder / "bucket") as s3,
        release.node(folder / "data", *settings, *s3, clock_ahead=False) as node,
    ):
        node.api_key = node.request("/v1/keys", {"name": "operator", "role": "admin"})["key"]
        node.request("/v1/keys", {"name": "shop", "role": "read", "rateLimit": 100})
        contents = write_tables(node)
        requests: list[tuple[str, object]] = [("/v1/keys", None)]
        for name in ("chunks", "notes"):
            requests.append((f"/v1/collections/{name}", None))
            for tenant in ("tenant 0", "tenant 1", "tenant 2", "tenant 3", "moved"):
                query = {"vector": [11.25, 1], "k": 3, "filter": f"tenant = '{tenant}'"}
                requests.append((f"/v1/collections/{name}/search", query))
        describe(node, folder, contents, requests)
