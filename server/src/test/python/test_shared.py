"""Real nodes share the segments of a collection through MinIO."""

import json
import re
import secrets
import urllib.error
import urllib.request
from pathlib import Path

import numpy as np
import pytest
import vicinal
from s3_store import REGION, wait
from test_s3_backups import ADMIN, Node, Site
from test_s3_backups import site as site  # A fixture.

# The rows take more than one part of an upload.
ROWS, DIMENSION = 6_000, 256
PREFIX = "backups/shared/segments/"


def start(site: Site, count: int, *more: str) -> list[Node]:
    return site.start(
        count, "shared.location=s3://backups/shared", f"shared.s3.region={REGION}",
        f"shared.s3.endpoint={site.store.endpoint}",
        f"shared.s3.authorities={site.store.certificate}", *more)


def objects(site: Site) -> dict[str, bytes]:
    """The content of each object of a segment, by the name of its file."""
    paths = [path for path in site.store.all_objects() if path.startswith(PREFIX)]
    return {Path(path).name: site.store.client.open_input_file(path).read() for path in paths}


def is_published(site: Site) -> bool:
    return any(path.endswith("/segment.json") for path in site.store.all_objects())


def metric(node: Node, name: str) -> float:
    request = urllib.request.Request(
        f"http://{node.rest}/metrics", headers={"Authorization": f"Bearer {ADMIN}"})
    with urllib.request.urlopen(request) as response:
        lines = response.read().decode().splitlines()
    return next(float(line.split()[-1]) for line in lines if line.startswith(name))


def load(node: Node, first: int = ROWS) -> np.ndarray:
    """The first rows come with the collection, so followers get them as a copy of the shard."""
    vectors = np.random.default_rng(1).random((ROWS, DIMENSION), dtype=np.float32)
    field = {"vector": vicinal.Vector(DIMENSION, index="ivf")}
    with vicinal.connect(node.flight, api_key=ADMIN) as database:
        books = database.create_collection("books", vectors[:first], vectors=field, shared=True)
        if first < ROWS:
            books.upsert(vectors[first:], ids=np.arange(first, ROWS))
        books.flush()
    return vectors


def test_a_node_without_a_store_refuses_the_key_but_keeps_the_property(site: Site) -> None:
    (node,) = site.start(1)
    definition = {"name": "books", "vectors": {"v": {"dimension": 2, "metric": "cosine"}}}
    refusal = "shared is true, but this node has no shared.location"

    def post(path="", **more):
        body = json.dumps(definition | more).encode()
        headers = {"Authorization": f"Bearer {ADMIN}", "Content-Type": "application/json"}
        request = urllib.request.Request(f"http://{node.rest}/v1/collections{path}", body, headers)
        with urllib.request.urlopen(request) as response:
            return json.load(response)

    with pytest.raises(vicinal.InvalidInputError, match=refusal):
        load(node)
    with pytest.raises(urllib.error.HTTPError) as refused:
        post(shared=True)
    created = post(properties={"vicinal.shared": "true"})
    with pytest.raises(urllib.error.HTTPError) as unaltered:
        post("/books/schema", shared=True)

    assert refusal in refused.value.read().decode()
    assert refusal in unaltered.value.read().decode()
    assert created["collection"]["properties"] == {"vicinal.shared": "true"}


# S3SegmentStoreIT runs against MinIO, and test_clouds.py has a node share its segments.
@pytest.mark.slow
def test_the_store_gets_the_files_of_a_segment_once_it_allows_that(site: Site) -> None:
    (node,) = start(site, 1)
    site.store.fault = lambda request: 403 if "partNumber=2" in request else None
    load(node)
    wait(lambda: metric(node, "vicinal_shared_failing_replicas") == 1)
    assert "check the credentials" in node.log.read_text()

    site.store.fault = lambda request: None
    wait(lambda: is_published(site) and metric(node, "vicinal_shared_failing_replicas") == 0)

    (segment,) = node.data.glob("collection-*/shard-0/segment-*")
    wait(lambda: any(segment.glob("shared-*.ref")))
    (reference,) = segment.glob("shared-*.ref")
    files = set(segment.iterdir()) - {reference, segment / "excerpt.bin"}
    assert objects(site) == {file.name: file.read_bytes() for file in files}
    described = node.ask("/v1/collections/books")
    assert '"vicinal.shared": "true"' in json.dumps(described)
    with vicinal.connect(node.flight, api_key=ADMIN) as database:
        database.drop_collection("books", purge=True)
    wait(lambda: not any(path.startswith(PREFIX) for path in site.store.all_objects()))


@pytest.mark.slow
def test_followers_adopt_encrypted_segments_after_a_rotation_and_a_kill(site: Site) -> None:
    key = site.folder / "key"
    key.write_text(secrets.token_hex(32))
    nodes = start(site, 3, f"encryption.key=file:{key}")
    uploaded = 'vicinal_shared_bytes_total{direction="upload"}'
    downloaded = 'vicinal_shared_bytes_total{direction="download"}'
    wait(lambda: all(node.ask("/v1/cluster")["versions"]["agreed"] >= 17 for node in nodes))
    site.store.fault = lambda request: 503 if re.match(r"GET \S+/rows.arrow ", request) else None
    vectors = load(nodes[0], first=1)
    for node in nodes:
        with vicinal.connect(node.flight, api_key=ADMIN, consistency="linearizable") as database:
            assert database["books"].count() == ROWS
            database["books"].flush()
    wait(lambda: sum(metric(node, uploaded) for node in nodes) > vectors[1:].nbytes)
    site.rotate(key)
    for node in nodes:
        node.kill()

    site.store.fault = lambda request: None
    for node in nodes:
        node.start()
    for node in nodes:
        node.await_ready()
    wait(lambda: sum(metric(node, downloaded) > vectors[1:].nbytes for node in nodes) >= 2)

    assert all("has no shared.location" not in node.log.read_text() for node in nodes)
    assert all(vectors[7].tobytes() not in content for content in objects(site).values())
    for node in nodes:
        with vicinal.connect(node.flight, api_key=ADMIN, consistency="linearizable") as database:
            found = database["books"].scan().to_arrow().sort_by("id")["vector"]
            assert np.array_equal(np.stack(found.to_numpy()), vectors)
