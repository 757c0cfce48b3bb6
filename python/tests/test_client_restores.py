"""Old state that comes back, by a rollback or an old export, deletes and revives nothing."""

import datetime as dt
import json
import subprocess
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pyarrow.parquet as pq
import pytest
import vicinal
from client_node import ROOT, Node
from process_cluster import await_value

EXPIRY = {"expiry.column": "seen", "expiry.after": "P30D"}
LONG_AGO = dt.datetime.now(dt.timezone.utc) - dt.timedelta(days=100)
SEEN = [{"id": number, "v": [float(number), 1.0], "seen": LONG_AGO} for number in range(3)]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("restores")
    (folder / "backups").mkdir()
    with Node(folder, f"backups.directory={folder / 'backups'}") as running:
        yield running


@pytest.fixture(scope="module")
def db(node):
    with vicinal.connect(node.uri, timeout=120) as database:
        yield database


def post(node, path, body):
    request = urllib.request.Request(f"{node.rest}/v1/{path}", json.dumps(body).encode())
    with urllib.request.urlopen(request, timeout=120) as response:
        return response.headers.get("x-vicinal-warning", "")


def command(node, *words):
    line = [ROOT / "bin/vicinal", *words, "--node", node.rest]
    return subprocess.run(line, capture_output=True, text=True, check=True).stderr


def set_properties(node, name, properties):
    changes = [
        {"op": "set-property", "name": key, "value": value} for key, value in properties.items()
    ]
    post(node, f"collections/{name}/schema", {"changes": changes})


def properties(collection):
    return collection.describe()["collection"].get("properties", {})


def test_a_rollback_undoes_an_expiry(node, db, name):
    events = db.create_collection(name, SEEN, shards=2)
    events.create_snapshot("before")
    set_properties(node, name, EXPIRY)
    await_value(events.count, 0)

    assert post(node, "backups", {"snapshot": f"{name}@before"}) == ""
    assert post(node, f"backups/{name}@before/restore", {"collection": f"{name}-copy"}) == ""
    for restored in (db[f"{name}-copy"], db.restore(f"{name}@before", name, replace=True)):
        assert (restored.count(), properties(restored)) == (3, {})


def test_a_search_by_text_uses_the_model_that_a_rollback_brings_back(node, db, name):
    rows = [{"id": 1, "title": "A pump"}, {"id": 2, "title": "Stocks fell"}]
    films = db.create_collection(name, rows, embed="title")
    films.create_snapshot("before")
    others = films.embed(["Stocks fell", "A pump"])
    set_properties(node, name, {"embedding.embedding.model": "other@0123456789ab"})
    films.patch({"id": [1, 2], "embedding": others})

    restored = db.restore(f"{name}@before", name, replace=True)

    assert [restored.search(row["title"], k=1)[0]["id"] for row in rows] == [1, 2]


def test_a_backup_and_a_rollback_bring_back_the_source_of_a_vector(node, db, name):
    films = db.create_collection(name, {"id": [1], "title": ["Stocks fell"]}, embed="title")
    set_properties(node, name, {"vicinal.embedding.embedding.mode": "strict"})
    films.create_snapshot("before")
    films.drop_columns("title")
    post(node, "backups", {"snapshot": f"{name}@before"})
    post(node, f"backups/{name}@before/restore", {"collection": f"{name}-copy"})

    for restored in (db[f"{name}-copy"], db.restore(f"{name}@before", name, replace=True)):
        restored.upsert({"id": 2, "title": "A pump"})
        assert restored.search("pump", k=1)[0]["id"] == 2


def test_a_hybrid_search_uses_the_vector_field_that_a_rollback_brings_back(node, db, name):
    rows = [{"doc": "a", "body": "Stocks fell."}, {"doc": "b", "body": "Prime the pump."}]
    chunks = db.create_collection(name, rows, key="doc", chunk="body", text={"body": "english"})
    expected = chunks.hybrid_search("pump", columns=["body"]).to_list()
    chunks.create_snapshot("before")
    chunks.add_columns({"later": vicinal.Vector(384)})
    model = properties(chunks)["embedding.embedding.model"]
    set_properties(node, name, {"embedding.later.model": model, "chunking.vector": "later"})
    chunks.drop_columns("embedding")

    restored = db.restore(f"{name}@before", name, replace=True)

    assert [hit["body"] for hit in expected] == ["Prime the pump.", "Stocks fell."]
    assert restored.hybrid_search("pump", columns=["body"]).to_list() == expected


def save_and_let_expire(collection, rows, save, **options):
    """Saves rows shortly before they expire, and returns the label that `save` was given."""
    for seconds in (1, 3, 10, 30, 100):  # A busy machine needs longer to save them.
        seen = dt.datetime.now(dt.timezone.utc) + dt.timedelta(days=-30, seconds=seconds)
        collection.upsert([row | {"seen": seen} for row in rows], **options)
        save(f"s{seconds}")
        if collection.count() == len(rows):
            await_value(collection.count, 0)
            return f"s{seconds}"
    pytest.fail("The rows always expired before they were saved")


@pytest.mark.slow  # It starts the command line several times.
def test_a_restore_warns_of_its_expiry_and_can_leave_it_out(node, db, name):
    events = db.create_collection(name, SEEN, properties=EXPIRY | {"owner": "a"})

    def save(label):
        events.create_snapshot(label)
        post(node, "cluster/backups", {"name": name + label})

    def assert_expired():
        assert properties(db[name]) == EXPIRY | {"owner": "a"}
        await_value(db[name].count, 0)

    def assert_kept():
        assert (db[name].count(), properties(db[name])) == (3, {"owner": "a"})

    label = save_and_let_expire(events, SEEN, save)
    snapshot = f"{name}@{label}"
    post(node, "backups", {"snapshot": snapshot})
    restores = {
        "restore": {"snapshot": snapshot, "collection": name},
        f"backups/{snapshot}/restore": {"collection": name},
        f"cluster/backups/{name}{label}/restore": {},
    }

    with pytest.warns(UserWarning, match="expiry=False"):
        db.restore(snapshot, name, replace=True)
    assert_expired()
    db.restore(snapshot, name, replace=True, expiry=False)
    assert_kept()
    for path, body in restores.items():
        assert f"the expiry of '{name}'" in post(node, path, body | {"replace": True})
        assert_expired()
        assert post(node, path, body | {"replace": True, "expiry": False}) == ""
        assert_kept()

    restore = ["backup", "restore", snapshot, "--as", name, "--replace"]
    assert "--without-expiry" in command(node, *restore)
    assert_expired()
    assert "expiry" not in command(node, *restore, "--without-expiry")
    assert_kept()


def manuals(db, name):
    paragraphs = "\n\n".join(f"Step {step}. " + "Prime the pump. " * 12 for step in range(8))
    return db.create_collection(
        name,
        [{"doc": doc, "body": paragraphs, "label": 0, "ver": 1} for doc in "abc"],
        key="doc",
        chunk="body",
        version_field="ver",
        properties={"tombstone-retention": "P1D", "chunking.tokens": "64"},
    )


@pytest.mark.slow  # It starts the tools several times.
def test_an_old_export_brings_no_chunk_of_a_document_back(node, db, name, tmp_path):
    chunks, export = manuals(db, name), tmp_path / "chunks.parquet"
    whole = chunks.count("doc = 'c'")
    command(node, "export", name, export)
    chunks.delete_documents(["a"], version=5)
    chunks.upsert([{"doc": "b", "body": "Short.", "label": 0, "ver": 5}])
    chunks.delete_documents(["c"])

    notes = command(node, "import", export, "--collection", name)

    assert "replace_documents" in notes
    assert f"{2 * whole} of these records had no effect" in notes
    assert whole > 4
    assert [chunks.count(f"doc = '{doc}'") for doc in "abc"] == [0, 1, whole]

    # The remedy of the note removes the chunks that the export lacks.
    chunks.upsert([{"doc": "c", "body": "Another step.\n\n" * 400, "label": 0, "ver": 1}])
    assert chunks.count("doc = 'c'") > whole
    chunks.replace_documents(pq.read_table(export))
    assert [chunks.count(f"doc = '{doc}'") for doc in "abc"] == [0, 1, whole]


# The test of a restore above has the warning of an expiry, and TextImportTest imports exports.
@pytest.mark.slow
def test_an_import_warns_of_the_expiry_and_the_model_of_its_export(node, db, name, tmp_path):
    export = tmp_path / "events.parquet"
    rows = [{"id": 1, "t": "A pump", "seen": dt.datetime.now(dt.timezone.utc)}]
    events = db.create_collection(name, rows, embed="t", properties=EXPIRY)
    model = {"embedding.embedding.model": properties(events)["embedding.embedding.model"]}
    label = save_and_let_expire(events, rows, events.create_snapshot, embed="t")
    command(node, "export", f"{name}@{label}", export)
    copy = f"{name}-copy"

    assert "gets the expiry" in command(node, "import", export, "--as", copy)
    await_value(db[copy].count, 0)
    set_properties(node, copy, dict.fromkeys(EXPIRY) | dict.fromkeys(model, "other@0123456789ab"))
    assert "--ignore embedding, --embed" in command(node, "import", export, "--as", copy)
    assert [row["t"] for row in db[copy].scan()] == ["A pump"]

    set_properties(node, copy, model)
    command(node, "import", export, "--as", copy, "--ignore", "embedding", "--embed", "t=embedding")
    assert db[copy].search("pump", k=1)[0]["id"] == 1


def test_a_patch_beside_a_delete_brings_no_document_back(node, db, name):
    chunks = manuals(db, name)
    changes = [{"patch": {"id": "a", "attributes": {"label": 1}}}, {"delete": "a"}]
    with ThreadPoolExecutor(2) as threads:
        for _ in range(15):
            chunks.upsert([{"doc": "a", "body": "Prime the pump.", "label": 0, "ver": 1}])
            path = f"collections/{name}/documents"
            for sent in [threads.submit(post, node, path, {"changes": [one]}) for one in changes]:
                sent.result()
            assert chunks.count("doc = 'a'") == 0
