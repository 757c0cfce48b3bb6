"""Writes of text alone, and of whole documents, against what a fresh load and the model give."""

import asyncio
import json
import random
import re
import urllib.request
import warnings
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
import pyarrow as pa
import pytest
import vicinal
import vicinal.aio
from client_node import QUICK_JVM, Node, example

WORDS = ["pump", "valve", "seal", "rotor", "shaft", "motor", "gauge", "größe", "水泵", "🦆"]
SMALL = {"chunking.tokens": "32"}


def paragraph(source):
    return " ".join(source.choices(WORDS, k=9)) + "."


def embedded(node):
    with urllib.request.urlopen(node.rest + "/metrics") as answer:
        metrics = answer.read().decode()
    return float(re.search(r"(?m)^vicinal_embedded_texts_total (\S+)", metrics)[1])


def rows(collection, *columns):
    table = collection.scan().to_arrow().select(list(columns))
    return sorted((tuple(row.values()) for row in table.to_pylist()), key=repr)


def assert_vectors_are_of(collection, column, field="embedding"):
    stored = [row for row in collection.scan().to_arrow().to_pylist() if row[field] is not None]
    expected = collection.embed([row[column] for row in stored], field=field)
    np.testing.assert_allclose([row[field] for row in stored], expected, atol=1e-4)


def test_the_example_of_the_manual_runs(db):
    names = {"db": db, "vicinal": vicinal}
    try:
        exec(example("docs/python/client.md", 'chunk="body"'), names)
        assert rows(names["manuals"], "doc", "body") == [("m-7", "Prime the pump with water.")]
    finally:
        db.drop_collection("manuals", missing_ok=True)


def test_an_edit_of_one_paragraph_embeds_three_chunks_at_most(node, db, name):
    source = random.Random(7)
    parts = [paragraph(source) for _ in range(50)]
    first = {"id": 1, "Body": "\n\n".join(parts)}
    manuals = db.create_collection(name, [first], chunk="body", properties=SMALL, shards=2)
    assert manuals.count() > 20
    before = embedded(node)

    parts[23] = "Somebody has changed this."
    text = "\n\n".join(parts)
    manuals.upsert({"id": 1, "body": text})

    assert 1 <= embedded(node) - before <= 3
    chunks = rows(manuals, "chunk_start", "chunk_end", "Body")
    assert all(text[start:end] == body for start, end, body in chunks)
    assert all(any(part in body for *_, body in chunks) for part in parts)
    assert_vectors_are_of(manuals, "Body")


def test_a_round_trip_through_pandas_changes_any_column_of_a_chunk_but_its_text(node, db, name):
    documents = [{"id": 1, "body": "Cats purr.", "n": 1}, {"id": 2, "body": "", "n": 1}]
    manuals = db.create_collection(name, documents, chunk="body")
    frame = manuals.scan().to_pandas()
    before = embedded(node)

    with pytest.raises(vicinal.InvalidInputError, match="write the whole document"):
        manuals.upsert(frame.assign(body=frame["body"].str.replace("Cats", "Dogs")))
    manuals.upsert(frame.assign(n=2))
    manuals.upsert(documents)

    assert embedded(node) == before
    assert_vectors_are_of(manuals, "body")


def set_property(node: Node, name: str, key: str, value: str | None) -> None:
    change = json.dumps({"changes": [{"op": "set-property", "name": key, "value": value}]})
    urllib.request.urlopen(f"{node.rest}/v1/collections/{name}/schema", change.encode()).close()


def test_chunks_without_a_vector_are_embedded_or_else_warned_of(node, db, name, recwarn):
    documents = [{"id": 1, "Body": "Cats purr."}]
    manuals = db.create_collection(name, documents, chunk="body", text={"body": "english"})
    chunks = [{"id": 2, "chunk": 0, "Body": "Penguins live on ice."}]
    manuals.upsert(chunks)
    assert manuals.search("penguin", k=1)[0]["id"] == 2
    set_property(node, name, "vicinal.embedding.embedding.source", None)

    for write in (manuals.upsert, manuals.replace_documents):
        with pytest.warns(UserWarning, match="pass embed={'embedding': 'Body'}"):
            write(chunks)
        write(chunks, embed={"embedding": "Body"})

    assert not [each for each in recwarn if "chunks have no" in str(each.message)]
    assert_vectors_are_of(manuals, "Body")


def test_edits_over_broken_connections_equal_a_fresh_load_and_no_reader_sees_two_versions(
    db, name, proxy
):
    seed = random.randrange(1 << 32)
    print("seed", seed)
    source = random.Random(seed)
    pool = [paragraph(source) for _ in range(6)]
    settings = {"key": ["shelf", "doc"], "chunk": "body", "properties": SMALL, "shards": 3}
    types = {"shelf": "int32", "doc": "string", "edition": "int64"}
    manuals = db.create_collection(name, types=types, **settings)
    model = {}

    def edit():
        with vicinal.connect(proxy.uri, retry_for=120) as broken:
            for edition in range(24):
                key = (source.randrange(2), source.choice("ab"))
                if edition % 8 == 0:
                    proxy.cut_at(b'"upserted"')
                if source.random() < 0.25:
                    broken[name].delete_documents([key])
                    model.pop(key, None)
                    continue
                body = "\n\n".join(source.choices(pool, k=source.randrange(6)))
                model[key] = {"shelf": key[0], "doc": key[1], "edition": edition, "body": body}
                broken[name].upsert([model[key]])

    with ThreadPoolExecutor(1) as threads:
        writer = threads.submit(edit)
        while not writer.done():
            editions = set(rows(manuals, "shelf", "doc", "edition"))
            assert len(editions) == len({each[:2] for each in editions})
        writer.result()

    assert proxy.cuts == 3
    columns = ["shelf", "doc", "chunk", "edition", "body", "chunk_start", "chunk_end"]
    edited = rows(manuals, *columns)
    fresh = db.create_collection(
        name, list(model.values()), types=types, if_exists="replace", **settings
    )
    assert edited == rows(fresh, *columns)


def test_documents_are_patched_and_follow_changes_of_columns(node, db, name):
    frame = pd.DataFrame({"id": ["a", "b", "c"], "body": ["Prime it.", "", "the of and"], "n": 1})
    manuals = db.create_collection(name, frame, chunk="body", text={"body": "english"})
    before = embedded(node)

    def stream():
        yield pa.table({"id": ["a"], "n": [2]})
        manuals.rename_columns({"body": "prose"})
        manuals.add_columns({"lang": "string"})
        yield pa.table({"id": ["b", "absent"], "body": ["Drain it.", "Fill it."]})

    manuals.patch(stream())

    assert embedded(node) - before == 2
    assert rows(manuals, "id", "prose", "n") == [
        ("a", "Prime it.", 2),
        ("absent", "Fill it.", None),
        ("b", "Drain it.", 1),
        ("c", "the of and", 1),
    ]
    assert_vectors_are_of(manuals, "prose")
    with pytest.raises(vicinal.InvalidInputError, match="missing column 'prose'"):
        manuals.upsert({"id": "a", "n": 3})
    with pytest.raises(vicinal.InvalidInputError, match="call delete_documents"):
        manuals.delete(["a"])
    with pytest.raises(vicinal.InvalidInputError, match="expected at most 16777216"):
        manuals.upsert({"id": "a", "prose": "x " * (9 << 20)})
    assert manuals.upsert(manuals.scan()).upserted == 4, "chunks are written as they are"


def test_a_column_is_embedded_and_the_first_write_names_the_model(db, name):
    films = db.create_collection(
        name, types={"title": "string", "year": "int32"}, vectors={"v": 384}
    )

    films.upsert({"id": [1, 2], "title": ["Alien", "Heat"]}, embed="title")
    films.patch([{"id": 1, "title": "Aliens"}, {"id": 2, "year": 1995}], embed={"V": "Title"})

    assert rows(films, "id", "title") == [(1, "Aliens"), (2, "Heat")]
    assert_vectors_are_of(films, "title", "v")
    for data, embed, message in [
        ({"id": 3, "title": " "}, "title", "null or blank"),
        ({"id": 3, "year": 1}, "year", "expected a string column"),
        ({"id": 3, "title": "Up"}, "titel", "Cannot embed 'titel'"),
        (films.scan(), "title", "has a vector for that already"),
    ]:
        with pytest.raises(vicinal.InvalidInputError, match=message):
            films.upsert(data, embed=embed)


def test_a_text_without_its_vector_warns_once_the_model_is_unset(node, db, name):
    db.create_collection(name, {"id": [1], "Title": ["Alien"], "year": [1979]}, embed="title")
    db.collection(name).rename_columns({"Title": "name"})
    set_property(node, name, "embedding.embedding.model", None)
    pump = {"id": 2, "name": "A pump"}
    remedy = re.escape("pass embed={'embedding': 'name'}")

    with vicinal.connect(node.uri) as later:
        films = later.collection(name)
        for write in (films.upsert, films.patch, films.merge):
            with pytest.warns(UserWarning, match=remedy):
                write(pump)
        with pytest.warns(UserWarning, match=remedy):
            films.upsert([{"id": 1, "name": "Alien", "embedding": [1.0] * 384}, pump])
        with pytest.warns(UserWarning, match=remedy), films.transaction() as transaction:
            transaction.upsert(pump)

        set_property(node, name, "embedding.embedding.model", "all-MiniLM-L6-v2")
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            films.upsert(pump, embed={"embedding": "name"})
            films.upsert({"id": [3, 4], "name": [" ", None]})
            films.patch({"id": 2, "year": 2000})
            films.upsert(films.scan())
        assert films.search("pump", k=1)[0]["id"] == 2
    logged = (node.folder / "log").read_text()
    assert f"'{name}': record 2 is the first that brings a 'name' and no 'embedding'" in logged

    # The node warns once for a collection, so only another one can show that it keeps quiet.
    quiet = name + "_quiet"
    db.create_collection(quiet, {"id": [1], "name": ["Alien"]}, embed="name")
    source = re.findall(f"'{name}': record 2 .* unset the property '(.*?)'", logged)[0]
    set_property(node, quiet, source, None)
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        db[quiet].upsert(pump)
    assert rows(db[quiet], "id", "name") == [(1, "Alien"), (2, "A pump")]
    assert [hit["id"] for hit in db[quiet].search("pump")] == [1]
    assert f"'{quiet}': record 2" not in (node.folder / "log").read_text()
    db.drop_collection(quiet)


def test_a_text_warns_if_the_node_does_not_fill_its_source(
    node: Node, db: vicinal.Database, name: str
) -> None:
    films = db.create_collection(name, {"id": [1], "title": ["Alien"]}, embed="title")
    set_property(node, name, "embedding.embedding.model", "absent")

    for write in (films.upsert, films.patch):
        with (
            pytest.warns(UserWarning, match="without a new vector"),
            pytest.warns(UserWarning, match="a 'title' and no 'embedding'"),
        ):
            write({"id": 1, "title": "A pump"})


def test_embed_declares_a_source_that_keeps_sent_vectors(db: vicinal.Database, name: str) -> None:
    films = db.create_collection(name, {"id": [1], "title": ["Alien"]}, embed="title")
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        films.patch({"id": 1, "title": "A pump"})
        films.upsert({"id": 2, "title": "A valve"})
    assert len(films.search("pump").to_list()) == 2
    assert_vectors_are_of(films, "title")

    films.upsert([{"id": 1, "title": "Own", "embedding": [1.0] * 384}])
    films.patch([{"id": 2, "embedding": [1.0] * 384}])
    assert rows(films, "embedding") == [([1.0] * 384,)] * 2


def test_a_collection_embeds_its_source_in_every_later_write(db, name):
    source = {
        "vicinal.embedding.embedding.source": "Title",
        "embedding.embedding.model": "all-MiniLM-L6-v2",
    }
    first = {"id": [1, 2, 3], "Title": ["Alien"] * 3}
    db.create_collection(name, first, embed="title", properties=source)
    films = db.collection(name)
    films.rename_columns({"Title": "name"})

    films.patch({"id": 1, "name": "A pump"})
    films.update({"name": "A valve"}, filter="id = 2")
    films.upsert(films.get([3]).to_pandas().assign(name="A seal"))
    films.upsert({"id": 4, "name": "A rotor"})
    films.merge({"id": 5, "name": "A shaft"})
    with films.transaction() as transaction:
        transaction.upsert({"id": 6, "name": "A motor"})

    assert len(films.search("pump").to_list()) == 6
    assert_vectors_are_of(films, "name")

    own = [{"id": 1, "name": "Own", "embedding": [1.0] * 384}]
    with films.with_models({"embedding": "all-MiniLM-L6-v2"}).transaction() as transaction:
        transaction.upsert(own)
    assert ("Own", [1.0] * 384) in rows(films, "name", "embedding")
    with pytest.raises(vicinal.VicinalError, match="not of 'other'"):
        films.with_models({"embedding": "other"}).upsert(own)


def test_the_placeholder_of_debezium_is_logged_or_refused_as_the_collection_says(node, db, name):
    unchanged = "__debezium_unavailable_value"
    rows = {"id": [1], "body": ["Long."]}
    lenient = db.create_collection(name, rows, embed="body")
    strict = db.create_collection(
        name + "_strict", rows, embed="body", properties={"refused-placeholder": unchanged}
    )

    lenient.upsert({"id": 1, "body": unchanged}, embed="body")
    with pytest.raises(vicinal.VicinalError, match="record 1 has the placeholder"):
        strict.upsert({"id": 1, "body": unchanged}, embed="body")

    logged = (node.folder / "log").read_text()
    assert re.search(f"'{name}': record 1 has the placeholder .* update each such row", logged)
    lenient.upsert(rows, embed="body")
    assert [row["body"] for row in lenient.scan()] == ["Long."]
    assert_vectors_are_of(lenient, "body")
    assert strict.scan().to_arrow()["body"].to_pylist() == ["Long."]


def test_a_blank_text_has_no_vector(db, name):
    films = db.create_collection(name, {"id": [1, 2], "title": ["Alien", None]}, embed="title")
    assert films.search("space", k=5).to_arrow()["id"].to_pylist() == [1]

    films.merge([{"id": 1, "title": ""}, {"id": 3, "title": "Up"}], embed="title")

    assert films.search("space", k=5).to_arrow()["id"].to_pylist() == [3]


def test_a_transaction_of_documents_commits_whole_also_with_asyncio(node, name):
    async def run():
        async with await vicinal.aio.connect(node.uri) as db:
            old = {"id": [1, 2], "body": ["Old.", "Gone."]}
            manuals = await db.create_collection(name, old, chunk="body", shards=2)
            async with await manuals.transaction() as changes:
                await changes.upsert({"id": [1, 3], "body": ["New.", "More."]})
                await changes.delete_documents([2])
                with pytest.raises(vicinal.InvalidInputError, match="upsert it whole"):
                    await changes.patch({"id": 1, "body": "Patched."})
                assert await manuals.count("body IN ('Old.', 'Gone.')") == 2
            await manuals.delete_documents([3])
            return (await manuals.scan()).to_arrow()["body"].to_pylist()

    assert asyncio.run(run()) == ["New."]


@pytest.mark.usefixtures("small_batches")
def test_own_chunks_replace_their_documents_in_any_order_and_beyond_a_batch(db, name):
    def chunks(version, **sizes):
        made = [
            {"doc": doc, "n": 2 * n, "version": version, "vector": [1.0, n]}
            for doc, size in sizes.items()
            for n in range(size)
        ]
        return random.Random(version).sample(made, len(made))

    settings = {"key": ["doc", "n"], "partition_key": "doc", "version_field": "version"}
    own = db.create_collection(name, chunks(1, a=30, b=5, c=2, d=1), shards=2, **settings)
    later = chunks(2, a=25, b=1, e=3)

    assert own.replace_documents(iter([pd.DataFrame(later[:9]), *later[9:]])).upserted == 29
    own.replace_documents(chunks(0, a=1))
    own.delete_documents(["c", "b"], version=1)

    expected = [(each["doc"], each["n"], each["version"]) for each in later + chunks(1, d=1)]
    assert rows(own, "doc", "n", "version") == sorted(expected, key=repr)
    with pytest.raises(vicinal.InvalidInputError, match="differ in 'version'"):
        own.replace_documents([*chunks(3, a=1), {**chunks(4, a=1)[0], "n": 1}])
    with pytest.raises(vicinal.InvalidInputError, match="is repeated in 1 of the chunks"):
        own.replace_documents(chunks(3, a=1) * 2)
    broken = [*chunks(3, a=20), *chunks(3, b=1), {**chunks(3, b=1)[0], "n": 1, "vector": [0.0, 0]}]
    with pytest.raises(vicinal.InvalidInputError) as refusal:
        own.replace_documents(broken)
    assert refusal.value.written == own.count("version = 3") == 20


@pytest.mark.slow  # Starts a node with a larger heap twice, and tokenizes 10 MB twice.
def test_a_document_of_ten_megabytes_keeps_its_vectors_through_a_kill(tmp_path, monkeypatch):
    monkeypatch.setattr("client_node.QUICK_JVM", QUICK_JVM.replace("512m", "1g"))
    source = random.Random(3)
    pool = [" ".join(paragraph(source) for _ in range(12)) for _ in range(20)]
    text = "\n\n".join(source.choices(pool, k=10_000_000 // len(pool[0].encode())))
    edited = text + "\n\nThe end."

    with Node(tmp_path) as node, vicinal.connect(node.uri, timeout=120, retry_for=120) as db:
        manuals = db.create_collection("manuals", {"id": 1, "body": text}, chunk="body")
        node.kill()
        node.start()
        manuals.upsert({"id": 1, "body": edited})

        assert 1 <= embedded(node) <= 3
        ends = manuals.scan(columns=["chunk_end"]).to_arrow()["chunk_end"].to_pylist()
        assert max(ends) == len(edited)
