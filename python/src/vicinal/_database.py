"""Connecting to a node, and its collections."""

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import chain
from typing import Any, Literal

import numpy as np
import pyarrow as pa

from vicinal import _changes, _frames, _json, _warnings
from vicinal._address import DEFAULT_URI, Address
from vicinal._collection import Collection
from vicinal._compat import Self, iso_text
from vicinal._connection import (
    Connection,
    Effect,
    Settings,
    cleaning_up,
    empty_batch,
    is_unknown_action,
)
from vicinal._definition import Definition, Embed
from vicinal._frames import Data, FrameReader
from vicinal._inference import Declaration, Metric, Vectors
from vicinal._text_columns import TextColumns
from vicinal._upload import Upload, fenced
from vicinal.errors import AlreadyExistsError, InvalidInputError, NotFoundError

_DAY_SECONDS = 24 * 60 * 60


def connect(
    uri: str = DEFAULT_URI,
    *,
    api_key: str | None = None,
    timeout: float = 30,
    retry_for: float = 15,
    consistency: Literal["any", "leader", "linearizable"] | None = None,
    progress: bool | None = None,
) -> "Database":
    """Connects to a node, and fails without a retry if none answers.

    Args:
        uri: ``grpc://host:port`` or ``grpc+tls://host:port``. The latter can name PEM files:
            ``?authorities=ca.pem&certificate=me.pem&key=me-key.pem``. Of several nodes, as in
            ``grpc://a:8741,b:8741``, one is used until it fails or is not ready.
        api_key: By default, the environment variable ``VICINAL_API_KEY``.
        timeout: Seconds after which a node that answers no ping counts as away. Calls to a live
            node have no time limit.
        retry_for: Seconds for which a call is retried while the node is away or overloaded.
        consistency: What searches and scans see of writes that went through other nodes.
        progress: Whether long calls show a progress bar. By default, in terminals and notebooks.
    """
    settings = Settings(timeout, retry_for, consistency, progress)
    connection = Connection(
        Address.parse_all(uri),
        os.environ.get("VICINAL_API_KEY") if api_key is None else api_key,
        settings,
    )
    connection.check()
    return Database(connection)


@dataclass(frozen=True)
class DroppedCollection:
    """A dropped or replaced collection, which `Database.undrop_collection` brings back."""

    name: str
    id: int
    replaced: bool
    dropped_at: datetime
    expires_at: datetime


def _dropped(document: Mapping[str, Any]) -> DroppedCollection:
    return DroppedCollection(
        document["name"],
        document["id"],
        document["replaced"],
        datetime.fromisoformat(iso_text(document["droppedAt"])),
        datetime.fromisoformat(iso_text(document["expiresAt"])),
    )


class Database:
    """The collections of a node or its cluster. Threads can share it; processes cannot."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    def __repr__(self) -> str:
        return f"<Database at {self._connection.address}>"

    def list_collections(self) -> list[str]:
        """The names of the collections that the API key may see."""
        return list(self._connection.action("list-collections")["collections"])

    def collection(self, name: str) -> Collection:
        """Opens a collection, an alias, or a snapshot such as ``films@monday``."""
        Definition.fetch(self._connection, name)
        return Collection(self._connection, name)

    __getitem__ = collection

    def __iter__(self) -> Iterator[str]:
        return iter(self.list_collections())

    def __contains__(self, name: str) -> bool:
        try:
            self.collection(name)
        except NotFoundError:
            return False
        return True

    def create_collection(
        self,
        name: str,
        data: Data = None,
        *,
        key: str | Sequence[str] = "id",
        vectors: Vectors = (),
        metric: Metric | None = None,
        types: Mapping[str, str | pa.DataType] | None = None,
        if_exists: Literal["error", "replace", "open"] = "error",
        shards: int = 1,
        partition_key: str | None = None,
        version_field: str | None = None,
        properties: Mapping[str, str] | None = None,
        text: Mapping[str, str] | None = None,
        embed: Embed = None,
        chunk: str | None = None,
        shared: bool = False,
    ) -> Collection:
        """Creates a collection with the columns and rows of some data, whole or not at all.

        Args:
            data: What `Collection.upsert` takes, or an Arrow schema. A matrix gets the keys 0, 1, …
            key: The column or columns of the primary key.
            vectors: The vector columns: names, or a dict of their dimensions or `Vector` options.
                By default, ``vector`` or ``embedding``, or the only column with lists of numbers.
            metric: Of the vector columns; by default, cosine.
            types: Types in place of the inferred ones, or of further columns, such as
                ``{"year": "int32", "extra": "json", "words": "sparse"}``.
            if_exists: ``replace`` drops the old collection and its snapshots once the new one is
                whole. ``open`` returns the old one as it is, and does not write the data.
            partition_key: The column that decides a record's shard.
            version_field: A column whose highest value wins among the writes of a key.
            text: Analyzers of the columns that get a text index: ``{"body": "english"}``.
            embed: As for `Collection.upsert`. Unless ``vectors`` says otherwise, the vector column
                is ``embedding``, of the built-in model.
            chunk: The string column of documents that the node is to split and embed, likewise.
                Each chunk is a record, with ``chunk``, ``chunk_start``, ``chunk_end`` and
                ``chunk_digest``.
            shared: Whether the segments are built once, and stored in the nodes'
                ``shared.location``.
        """
        if if_exists not in ("error", "replace", "open"):
            raise InvalidInputError(f"if_exists={if_exists!r}; expected error, replace or open")
        try:
            if if_exists != "replace" and name in self:
                raise AlreadyExistsError(
                    f"collection {name!r} exists; pass if_exists='replace' or if_exists='open'"
                )
            settings = {
                "name": name,
                "shards": shards,
                "partitionKey": partition_key,
                "versionField": version_field,
                "properties": properties,
                "shared": shared or None,
                "text": {name: {"analyzer": each} for name, each in text.items()} if text else None,
            }
            declared = Declaration(key, vectors, metric, types or {})
            texts = TextColumns(declared, chunk, embed)
            replace = if_exists == "replace"
            self._create(_json.request(settings), declared, texts, data, replace=replace)
        except AlreadyExistsError:
            if if_exists != "open":
                raise
        return Collection(self._connection, name)

    def attach_collection(self, name: str, location: str) -> Collection:
        """Serves an index directory that Spark has written, read-only. Dropping detaches it."""
        body = {"name": name, "location": location}
        self._connection.action("attach-collection", Effect.UNREPEATABLE, **body)
        return Collection(self._connection, name)

    def drop_collection(self, name: str, *, missing_ok: bool = False, purge: bool = False) -> None:
        """Deletes a collection with its snapshots. ``purge`` skips the node's retention."""
        action = "drop-permanently" if purge else "drop-collection"
        try:
            self._connection.action(action, Effect.UNREPEATABLE, collection=name)
        except NotFoundError:
            if not missing_ok:
                raise
        except InvalidInputError as error:
            if not (purge and is_unknown_action(error, action)):
                raise
            # A node of an earlier release retains nothing.
            self.drop_collection(name, missing_ok=missing_ok)

    def list_dropped(self) -> list[DroppedCollection]:
        """The dropped and replaced collections that are retained, in the order of their drops."""
        try:
            listing = self._connection.action("list-dropped")
        except InvalidInputError as error:
            if not is_unknown_action(error, "list-dropped"):
                raise
            return []
        return [_dropped(each) for each in listing["dropped"]]

    def undrop_collection(
        self, name: str, *, id: int | None = None, new_name: str | None = None
    ) -> Collection:
        """Brings back a dropped or replaced collection, by default the last of that name."""
        wanted = name if new_name is None else new_name
        body = {"collection": name, "id": id, "name": wanted}
        self._connection.action("undrop-collection", Effect.UNREPEATABLE, **body)
        return Collection(self._connection, wanted)

    def delete_dropped(self, name: str, id: int) -> None:
        """Deletes a dropped collection before its retention ends."""
        self._connection.action("delete-dropped", Effect.UNREPEATABLE, collection=name, id=id)

    def rename_collection(self, name: str, new_name: str) -> Collection:
        """Renames a collection with its snapshots. Aliases follow; API keys and handles do not."""
        body = {"collection": name, "name": new_name}
        self._connection.action("rename-collection", Effect.UNREPEATABLE, **body)
        return Collection(self._connection, new_name)

    def list_aliases(self) -> dict[str, str]:
        """The collection of each alias."""
        listing = self._connection.action("list-aliases")
        return {each["alias"]: each["collection"] for each in listing["aliases"]}

    def set_alias(self, alias: str, collection: str) -> None:
        """Gives a collection a second name, or switches that name to it in one step."""
        body = {"alias": alias, "collection": collection}
        result = self._connection.action("set-alias", Effect.UNREPEATABLE, **body)
        if "warning" in result:
            _warnings.warn(result["warning"])

    def drop_alias(self, alias: str) -> None:
        """Removes an alias, and keeps its collection."""
        self._connection.action("drop-alias", Effect.UNREPEATABLE, alias=alias)

    def restore(
        self, snapshot: str, name: str, *, replace: bool = False, expiry: bool = True
    ) -> Collection:
        """Makes a collection of a snapshot such as ``films@monday``, or rolls one back to it.

        Args:
            expiry: Whether the expiry of the snapshot is restored too, with a warning. It deletes
                at once the records that have expired since.
        """
        body = {"snapshot": snapshot, "collection": name, "replace": replace}
        if not expiry:  # Nodes before 0.4.0 refuse the key.
            body["expiry"] = False
        restored = self._connection.action("restore-collection", Effect.UNREPEATABLE, **body)
        if "expiry.column" in restored["collection"].get("properties", {}):
            _warnings.warn(
                f"The restore brings back the expiry of {name!r}, so the records that have expired"
                " since are deleted at once. The snapshot still has them. To keep them, restore it"
                " with expiry=False"
            )
        return Collection(self._connection, name)

    def close(self) -> None:
        """Closes the connection once its running calls have ended."""
        self._connection.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *failure: object) -> None:
        self.close()

    def _create(
        self,
        settings: dict[str, Any],
        declared: Declaration,
        texts: TextColumns,
        data: Data,
        *,
        replace: bool,
    ) -> None:
        """Loads a hidden collection, which then gets the name in one step."""
        reader = FrameReader(declared.types)
        tables = reader.tables(_framed(data, declared))
        first = _first_with_rows(tables)
        document = {**settings, **declared.complete(first)}
        document = texts.complete(document, has_data=first.num_columns > 0)
        staged = self._connection.action(
            "stage-collection", collection=document, keepSeconds=_DAY_SECONDS
        )["collection"]
        try:
            definition = Definition(staged).embedding(texts.embed)
            reader.types = definition.types
            self._load(staged["name"], definition, chain([first], tables), _frames.row_count(data))
            body = {"staged": staged["name"], "collection": settings["name"], "replace": replace}
            self._connection.action("publish-collection", Effect.UNREPEATABLE, **body)
        except BaseException:
            with cleaning_up("the unfinished collection"):
                self.drop_collection(staged["name"], missing_ok=True)
            raise

    def _load(
        self, name: str, definition: Definition, tables: Iterator[pa.Table], total: int | None
    ) -> None:
        has_documents = False

        def checked(table: pa.Table) -> pa.Table:
            nonlocal has_documents
            rows = definition.of_rows(table.column_names)
            if rows is not definition:
                has_documents = True
                return _changes.checked(rows, table)
            _changes.check_columns(definition, table.column_names, definition.required)
            return table

        upload = Upload(self._connection, definition, fenced(name), Effect.NONE)
        upload.send((checked(table) for table in tables if table.num_rows), total)
        if upload.rows > 1 and not definition.version_field and not has_documents:
            records = Collection(self._connection, name).count()
            _changes.warn_of_duplicates(definition, upload.rows - records)


def _framed(data: Data, declared: Declaration) -> Data:
    if _frames.is_matrix(data):
        return {declared.key[0]: np.arange(len(data)), next(iter(declared.vectors), "vector"): data}
    if isinstance(data, pa.Schema):
        return empty_batch(data)
    return [] if data is None else data


def _first_with_rows(tables: Iterator[pa.Table]) -> pa.Table:
    """Or else the last one, whose columns may still have types."""
    table = pa.table({})
    for table in tables:
        if table.num_rows:
            break
    return table
