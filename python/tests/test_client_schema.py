"""Changes of columns give what pyarrow makes of the same table."""

import asyncio

import pyarrow as pa
import pytest
import vicinal
from vicinal import aio
from vicinal._connection import Connection

AUTHOR = pa.struct({"name": pa.string(), "born": pa.int16()})
BOOKS = pa.table(
    {
        "id": [1, 2],
        "embedding": pa.array([[1, 0], [0, 1]], pa.list_(pa.float32(), 2)),
        "title": ["Emma", "Ulysses"],
        "note": ["a", None],
        "year": pa.array([1815, 1922], pa.int32()),
        "author": pa.array([("Austen", 1775), ("Joyce", 1882)], AUTHOR),
    }
)


@pytest.fixture
def books(db, name):
    return db.create_collection(name, BOOKS)


def assert_holds(collection, expected):
    found = collection.scan(order_by=expected.column_names[0]).to_arrow()
    assert found.column_names == expected.column_names
    assert found.to_pylist() == expected.to_pylist()
    for column in set(expected.column_names) - {"embedding"}:
        assert found[column].type == expected[column].type


def cast(table, column, kind):
    return table.set_column(table.column_names.index(column), column, table[column].cast(kind))


def test_each_change_gives_what_pyarrow_gives(books):
    books.create_snapshot("before")
    names = {"title": "note", "note": "title", "id": "isbn"}
    books.rename_columns(names)
    expected = BOOKS.rename_columns(names)
    assert_holds(books, expected)

    books.widen_columns({"year": pa.int64(), ("author", "born"): "int32"})
    author = pa.struct({"name": pa.string(), "born": pa.int32()})
    expected = cast(cast(expected, "year", pa.int64()), "author", author)
    assert_holds(books, expected)

    books.drop_columns(["note", ("author", "name")])
    books.add_columns({"note": "string", ("author", "died"): pa.int32()})
    author = pa.struct({"born": pa.int32(), "died": pa.int32()})
    expected = cast(expected.drop_columns("note"), "author", author)
    assert_holds(books, expected.append_column("note", pa.nulls(2, pa.string())))

    books.rename_columns({"author": "writer", ("author", "born"): "birth"})
    assert books.get(1)[0]["writer"] == {"birth": 1775, "died": None}
    assert_holds(books.at("before"), BOOKS)


def test_a_float16_column_is_read_rounded(books):
    books.add_columns({"cover": vicinal.Vector(2, "dot", precision="float16")})
    books.upsert([{"id": 3, "embedding": [1, 1], "cover": [2049, 0.1]}])

    assert list(books.get(3)[0]["cover"]) == [2048, 0.0999755859375]
    assert books.describe()["collection"]["vectors"]["cover"]["precision"] == "float16"
    with pytest.raises(vicinal.VicinalError, match=r"record 4.*'cover'.*70000.0.*float16"):
        books.upsert([{"id": 4, "embedding": [1, 1], "cover": [70_000, 0]}])


def test_vector_columns_change_too(books):
    books.add_columns({"cover": vicinal.Vector(3, "dot"), "words": "sparse"})
    books.make_nullable("embedding")
    books.widen_columns({"embedding": "float64"})
    books.upsert([{"id": 3, "cover": [1, 2, 3]}])

    assert books.schema.field("embedding").type.value_type == pa.float64()
    assert books.search([1, 1, 1], field="cover")["id"].to_pylist() == [3]
    assert books.get(3)[0]["embedding"] is None


def test_running_writers_keep_their_schema(books):
    def pieces():
        yield BOOKS.slice(0, 1)
        books.rename_columns({"title": "note", "note": "title"})
        books.drop_columns("year")
        books.add_columns({"year": "string"})
        yield BOOKS.slice(1)

    staged = BOOKS.set_column(0, "id", pa.array([3, 4]))
    with books.transaction() as transaction:
        transaction.upsert(staged.slice(0, 1))
        books.upsert(pieces())
        transaction.upsert(staged.slice(1))

    expected = pa.concat_tables([BOOKS, staged]).rename_columns({"title": "note", "note": "title"})
    assert_holds(
        books, expected.drop_columns("year").append_column("year", pa.nulls(4, pa.string()))
    )


def test_a_read_in_several_requests_is_not_joined_across_a_change(books, monkeypatch):
    table = books._connection.table

    def changing(*arguments, **ticket):
        found = table(*arguments, **ticket)
        books.widen_columns({"year": "int64"})
        return found

    monkeypatch.setattr("vicinal._collection._MAX_IDS", 1)
    monkeypatch.setattr(books._connection, "table", changing)
    with pytest.raises(vicinal.UnavailableError, match="columns changed"):
        books.get([1, 2])


def test_a_refusal_changes_nothing(books):
    for change, message in [
        (lambda: books.drop_columns(["note", "id"]), "'id'"),
        (lambda: books.drop_columns("embedding"), "'embedding'"),
        (lambda: books.drop_columns(("author", "name")), "a path or several columns"),
        (lambda: books.drop_columns([7]), "column 7"),
        (lambda: books.widen_columns({"year": "int16"}), "'year'"),
        (lambda: books.rename_columns({"title": "year"}), "'year'"),
        (lambda: books.add_columns({"cover": vicinal.Vector()}), "dimension"),
    ]:
        with pytest.raises(vicinal.InvalidInputError, match=message):
            change()
    assert_holds(books, BOOKS)


def test_a_change_is_not_repeated_after_its_response_is_lost(books, name, proxy):
    with vicinal.connect(proxy.uri) as far:
        collection = far[name]
        proxy.cut_at(b'"statistics"')
        with pytest.raises(vicinal.UnknownOutcomeError):
            collection.rename_columns({"title": "note", "note": "title"})
    assert_holds(books, BOOKS.rename_columns({"title": "note", "note": "title"}))


def test_a_write_warns_if_its_name_passes_to_another_collection(db, books, name):
    def pieces():
        yield BOOKS.slice(0, 1)
        db.rename_collection(name, f"{name}-old")
        db.restore(f"{name}-old@before", name)
        yield BOOKS.slice(1)

    books.create_snapshot("before")
    with pytest.warns(UserWarning, match="another collection has taken the name"):
        books.upsert(pieces())
    db.drop_collection(f"{name}-old")


def test_a_collection_is_renamed_with_its_snapshots(db, books, name):
    books.create_snapshot("before")

    async def there_and_back(database):
        renamed = await database.rename_collection(name, f"{name}-new")
        await renamed.drop_columns("note")
        assert name not in db
        await database.rename_collection(renamed.name, name)

    asyncio.run(there_and_back(aio.AsyncDatabase(db)))
    assert_holds(books, BOOKS.drop_columns("note"))
    assert_holds(books.at("before"), BOOKS)


@pytest.mark.slow  # Starts a node of its own.
def test_a_dropped_collection_comes_back_unless_it_was_purged(tmp_path):
    with vicinal.local(tmp_path, settings={"data.drop-retention": "1h"}) as db:
        for rows in (BOOKS, BOOKS.slice(0, 1), BOOKS.slice(1)):
            db.create_collection("books", rows)
            db.drop_collection("books")
        first, second, _ = db.list_dropped()
        assert (first.name, first.replaced) == ("books", False)
        assert (first.expires_at - first.dropped_at).total_seconds() == 3600

        assert_holds(db.undrop_collection("books"), BOOKS.slice(1))
        with pytest.raises(vicinal.AlreadyExistsError, match="another name"):
            db.undrop_collection("books")
        assert_holds(db.undrop_collection("books", id=first.id, new_name="all"), BOOKS)
        db.delete_dropped("books", second.id)
        db.drop_collection("books", purge=True)

        assert (db.list_dropped(), db.list_collections()) == ([], ["all"])


def test_purge_and_the_list_of_dropped_work_with_an_earlier_release(db, monkeypatch):
    send = Connection.action_once

    def as_an_earlier_release(connection, name, *arguments, **body):
        if name in ("drop-permanently", "list-dropped"):
            raise vicinal.InvalidInputError(f"unknown action '{name}'; expected one of []")
        return send(connection, name, *arguments, **body)

    monkeypatch.setattr(Connection, "action_once", as_an_earlier_release)
    db.create_collection("books", BOOKS)

    db.drop_collection("books", purge=True)
    db.drop_collection("books", purge=True, missing_ok=True)

    assert "books" not in db.list_collections()
    assert db.list_dropped() == []


def test_properties_are_set_and_removed_together(books):
    books.set_properties({"owner": "ops", "team": "search"})
    books.set_properties({"owner": None, "tier": ""})

    assert books.properties() == {"team": "search", "tier": ""}
    with pytest.raises(vicinal.InvalidInputError, match="pass strings"):
        books.set_properties({"tier": 1})


def test_a_purge_names_the_snapshots_that_keep_deleted_values(books):
    books.create_snapshot("before")
    books.delete([1])

    assert books.purge()["snapshots"] == ["before"]


def test_an_alias_switches_between_collections_and_leaves_them_when_dropped(db, books):
    alias = f"{books.name}-alias"
    empty = db.create_collection(f"{books.name}-empty", vectors={"v": 2})
    for target in (books, empty):
        db.set_alias(alias, target.name)
        assert db.list_aliases()[alias] == target.name
        assert db.collection(alias).count() == target.count()
    with pytest.raises(vicinal.NotFoundError, match="is itself an alias"):
        db.set_alias("second", alias)

    db.drop_alias(alias)

    assert alias not in db.list_aliases()
    with pytest.raises(vicinal.NotFoundError, match=alias):
        db.drop_alias(alias)
    with pytest.raises(vicinal.NotFoundError, match="absent"):
        db.set_alias(alias, "absent")
    db.drop_collection(empty.name)
