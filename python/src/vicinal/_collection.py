"""The operations on one collection."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Literal, TypeAlias, TypeVar

import numpy as np
import pyarrow as pa
from pyarrow import flight

from vicinal import _changes, _columns, _frames, _json, _replacements, _schema_changes, _search
from vicinal._changes import Ids
from vicinal._compat import Unpack, add_note, iso_text
from vicinal._connection import Connection, Effect, is_unknown_action
from vicinal._definition import SPARSE, VECTOR, Definition, Embed, spelled
from vicinal._embedding import FieldModel
from vicinal._frames import Data
from vicinal._hybrid import HybridSearch
from vicinal._inference import Vector, names
from vicinal._result import Result
from vicinal._schema_changes import Change, Column
from vicinal._search import Match, Query, Rerank, Search, SearchOptions, projection, rerank_keys
from vicinal._sql import checked_filter
from vicinal._transaction import Transaction
from vicinal._upload import Upload, WriteResult, fenced, warn_as_told
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError, UnavailableError, VicinalError

Order: TypeAlias = str | Sequence[str | tuple[str, Literal["ascending", "descending"]]]

Rows = TypeVar("Rows", pa.Table, pa.RecordBatch)

_MAX_IDS = 4096
_MAX_PAGE_ROWS = 10_000


@dataclass(frozen=True)
class Snapshot:
    """A read-only state of a collection, which `Collection.at` opens."""

    name: str
    records: int
    created_at: datetime
    expires_at: datetime | None


@dataclass(frozen=True)
class BackfillEstimate:
    """The records with a text and no vector, and about how many tokens their texts have."""

    rows: int
    tokens: int


@dataclass(frozen=True)
class BackfillResult:
    """What a backfill has done. ``refusals`` names the first of the ``refused`` records."""

    filled: int
    embedded: int
    refused: int
    refusals: list[str]


@dataclass(frozen=True)
class ModelChange:
    """The report of `Collection.change_model`. Searches by text use ``active_field``."""

    old_field: str
    new_field: str
    model: str
    active_field: str
    texts: int
    tokens: int
    truncated_texts: int
    overlap: float | None


@dataclass(frozen=True)
class Commit:
    """The last transaction of a writer. Its number is 0 if there is none."""

    number: int
    committed_at: datetime | None
    properties: dict[str, str]


@dataclass(frozen=True)
class Facet:
    """The most frequent values of a column, with their numbers of records."""

    counts: dict[Any, int]
    distinct: int
    missing: int


class Collection:
    """A table of records with a primary key and vectors. Thread safe.

    A ``filter`` is a SQL condition, such as ``"year > 1950 AND lang IN ('en', 'de')"``.
    ``columns`` are those to return beside the key.
    """

    def __init__(self, connection: Connection, name: str) -> None:
        self._connection = connection
        self.name = name
        self._models: dict[str, str] = {}

    def __repr__(self) -> str:
        return f"<Collection {self.name!r} at {self._connection.address}>"

    def with_models(self, models: Mapping[str, str]) -> "Collection":
        """A handle whose writes name the model that has made their vectors, by vector column.

        A column with a source then stores these vectors in place of embedding the texts, and a
        column of another model refuses them. It does not apply to `update`.
        """
        if not isinstance(models, Mapping) or not all(
            isinstance(each, str) for pair in models.items() for each in pair
        ):
            raise InvalidInputError(
                f"the models are {models!r:.60}; expected a dict such as {{'vector': 'MODEL'}}"
            )
        handle = Collection(self._connection, self.name)
        handle._models = dict(models)
        return handle

    def upsert(self, data: Data, *, ids: Ids = None, embed: Embed = None) -> WriteResult:
        """Inserts records, or replaces those with the same keys. Absent columns become null.

        On return, they are durable and searchable. A failed call may have written some rows; see
        `VicinalError.written`, or use a `transaction`.

        In a collection that chunks, a row without the number of a chunk is a whole document. The
        node replaces its chunks in one step, and embeds those that are new.

        Args:
            data: A pandas, Polars or Arrow table, a dict of columns, or dicts. An iterator or an
                Arrow stream is read piece by piece.
            ids: The keys, if the data is a matrix of vectors.
            embed: A string column that the node embeds, in place of a column of vectors. If there
                are several of those, a dict such as ``{"title_vector": "title"}``.
        """
        total = _frames.row_count(data)
        return self._write(lambda to: _changes.upserts(to, data, ids), total, embed)

    def patch(self, data: Data, *, embed: Embed = None) -> WriteResult:
        """Changes only the given columns, of the records that exist. Null clears a value."""
        return self._write(lambda to: _changes.patches(to, data), _frames.row_count(data), embed)

    def merge(self, data: Data, *, embed: Embed = None) -> WriteResult:
        """Changes only the given columns, and inserts the records that are absent.

        Null clears a value. Every row needs the columns that are not nullable.
        """
        return self._write(lambda to: _changes.merges(to, data), _frames.row_count(data), embed)

    def update(self, values: Mapping[str, object], *, filter: str) -> WriteResult:
        """Sets columns to the same values in all records that match. Not atomic."""
        if not isinstance(values, Mapping) or not values:
            raise InvalidInputError(
                f"the values to set are {values!r:.60}; expected a dict with one column or more,"
                " such as {'year': 1995}"
            )
        definition = self._definition()
        columns = [spelled(name, definition.types) for name in values]
        _changes.check_columns(definition, columns, required=[])
        patch: dict[str, dict[str, object]] = {}
        for name, value in zip(columns, values.values(), strict=True):
            kind = "vectors" if definition.types[name] in (VECTOR, SPARSE) else "attributes"
            patch.setdefault(kind, {})[name] = _columns.to_json(name, value, definition.types[name])
        return self._write_where("patch-where", filter, definition.schema_key, patch=patch)

    def delete(
        self, ids: Ids = None, *, filter: str | None = None, version: Any = None
    ) -> WriteResult:
        """Deletes the records with these keys, or those that match. Not atomic.

        Args:
            version: One for all keys, or one for each. A newer record stays, and writes up to this
                version do not bring the record back. Needs the property ``tombstone-retention``.
        """
        if ids is None:
            if version is not None:
                raise InvalidInputError("version= without keys; pass the keys to delete")
            return self._write_where("delete-where", filter)
        if filter is not None:
            raise InvalidInputError("both keys and a filter to delete; pass one of them")
        return self._write(lambda to: _changes.deletes(to, ids, version), None)

    def replace_documents(self, chunks: Data, *, embed: Embed = None) -> WriteResult:
        """Replaces all chunks of each document that the data has, in one step for each.

        The key must end in the number of a chunk, and hold the partition key. The chunks may come
        in any order, so the data is read whole.
        """
        return self._write(lambda to: _replacements.replacements(to, chunks), None, embed)

    def delete_documents(self, ids: Ids, *, version: Any = None) -> WriteResult:
        """Deletes all chunks of documents, whose keys lack the number of a chunk.

        Args:
            version: One for all keys, or one for each. A newer document stays.
        """
        return self._write(lambda to: _replacements.removals(to, ids, version), None)

    def transaction(
        self,
        *,
        replace: bool = False,
        writer: str | None = None,
        number: int | None = None,
        properties: Mapping[str, str] | None = None,
        keep_for: timedelta = timedelta(hours=1),
    ) -> Transaction:
        """Begins a write of up to 512 MiB that is atomic across shards.

        Args:
            replace: The commit also deletes all other records.
            writer: With ``number``, makes a job safe to rerun: nothing changes if this writer has
                committed that number or a higher one. Fences the writer's open transactions.
            properties: Commit with the changes of a ``writer``; see `last_commit`.
            keep_for: How long changes can wait for the commit.
        """
        if (writer is None) != (number is None):
            raise InvalidInputError(f"writer={writer!r}, number={number}; expected both or neither")
        if properties and writer is None:
            raise InvalidInputError("properties without a writer; pass writer= and number= too")
        identity = None
        if writer is not None and number is not None:
            identity = (writer, number, dict(properties or {}))
        mode = "replace" if replace else "append"
        return Transaction(self._connection, self.name, identity, mode, keep_for, self._models)

    def last_committed(self, writer: str) -> int:
        """The number of a writer's last transaction, or 0."""
        return int(self._action("last-committed", writer=writer)["number"])

    def last_commit(self, writer: str) -> Commit:
        """A writer's last transaction, with its time and properties."""
        last = self._action_if_known("last-commit", writer=writer)
        if last is None:
            return Commit(self.last_committed(writer), None, {})
        time = last.get("committedAt")
        return Commit(
            last["number"],
            datetime.fromisoformat(iso_text(time)) if time else None,
            last.get("properties", {}),
        )

    def search(self, query: Query, k: int = 10, **options: Unpack[SearchOptions]) -> Result:
        """The k nearest records with their ``_distance``, nearest first.

        Args:
            query: A vector; a text, if the column has an embedding model; a `Match`; or a sparse
                vector, as a dict of ``indices`` and ``values``. A matrix, list or column of vectors
                or texts is a batch, and adds the columns ``_query`` and ``_rank``, from 0.
            options: ``filter``, ``columns``, ``exact``, ``ef`` and the other `SearchOptions`.
        """
        batches = Search(self._connection, self.name, k, options).of(query)
        return _single(batches) if _search.is_single(query) else _joined(batches)

    def search_batches(
        self, queries: Query, k: int = 10, **options: Unpack[SearchOptions]
    ) -> Iterator[Result]:
        """As `search`, in pieces that never split the neighbors of a query."""
        batches = Search(self._connection, self.name, k, options).of(queries)
        return (_joined([batch]) for batch in batches if batch.num_rows)

    def recommend(
        self,
        positive: Sequence[object],
        negative: Sequence[object] = (),
        *,
        k: int = 10,
        **options: Unpack[SearchOptions],
    ) -> Result:
        """Other records that are like some examples, and unlike others: keys or vectors."""
        key = self._definition().key

        def encoded(examples: Sequence[object]) -> list[object]:
            if isinstance(examples, str) or not isinstance(examples, Iterable):
                raise InvalidInputError(f"examples {examples!r}; expected a list of them")
            # The node takes an array for a vector, so a composite key goes as an object.
            return [
                dict(zip(key, each, strict=True))
                if isinstance(each, tuple) and len(each) == len(key)
                else each
                for each in examples
            ]

        examples = {"positive": encoded(positive), "negative": encoded(negative)}
        search = Search(self._connection, self.name, k, options)
        return _single(search.described(recommend=examples))

    def hybrid_search(
        self,
        queries: str | Match | Mapping[str, Query],
        k: int = 10,
        *,
        filter: str | None = None,
        columns: Sequence[str] | None = None,
        fusion: Literal["rrf", "weighted"] = "rrf",
        weights: Mapping[str, float] | None = None,
        candidates: int | None = None,
        exact: bool = False,
        offset: int = 0,
        group_by: str | None = None,
        group_size: int | None = None,
        max_distance: float | Mapping[str, float] | None = None,
        rerank: Rerank | None = None,
    ) -> Result:
        """Fuses one search for each of several vector or text columns, best ``_score`` first.

        Args:
            queries: A query for each column. Or one text or `Match`, which the node matches in the
                only column with a text index, and embeds for the only one with a model.
            weights: How much the query of each column counts; by default, 1.
            candidates: How many records or groups each search finds; by default, 100 or k.
            exact: Compares with every vector, without the index.
            offset: Records or groups to skip. A page that ends beyond 100 needs ``candidates``.
            group_by: An attribute or path. Then k counts values, each with up to ``group_size``
                hits, and the best ``_group_score`` comes first.
            max_distance: The largest distance in the search of each column. With one text, it is a
                number, and limits the vector search.
            rerank: The model that chooses among the best of the fused list.
        """
        search = HybridSearch(self._connection, self.name)
        keys = {
            **search.query_keys(queries, weights or {}, max_distance),
            "k": k,
            "fusion": fusion,
            "candidates": candidates,
            "mode": "exact" if exact else None,
            "filter": checked_filter(filter),
            "fields": projection(columns, "attributes"),
            "offset": offset or None,
            "groupBy": group_by,
            "groupSize": group_size,
            "rerank": rerank_keys(rerank),
        }
        result = self._read("fused", search=_json.request(keys))
        search.require_same_models()
        return result

    def embed(self, texts: Iterable[str], *, field: str | None = None) -> np.ndarray[Any, Any]:
        """A matrix with a row for each text, from the embedding model of a vector column."""
        return FieldModel(self._connection, self.name, field).embed(names(texts))

    def get(self, ids: Ids, *, columns: Sequence[str] | None = None) -> Result:
        """The records with these keys, in that order. Absent ones are left out."""
        keys = _changes.keys(self._definition(), ids)
        values = (keys.column(0) if keys.num_columns == 1 else keys).to_pylist()
        ticket = {"collection": self.name, "fields": projection(columns, "all")}
        tables = (
            self._connection.table("records", **ticket, ids=values[start : start + _MAX_IDS])
            for start in range(0, max(1, len(values)), _MAX_IDS)
        )
        return Result(pa.concat_tables(_alike(tables)))

    def scan(
        self,
        filter: str | None = None,
        *,
        columns: Sequence[str] | None = None,
        limit: int | None = None,
        order_by: Order | None = None,
    ) -> Result:
        """All records that match, or the first ``limit``.

        Args:
            order_by: A column, or a list such as ``[("year", "descending"), "title"]``. Nulls
                come last. By default there is no order.
        """
        filter = checked_filter(filter)
        if not order_by or limit == 0:
            return self._read("scan", filter=filter, fields=projection(columns, "all"), limit=limit)
        size = min(limit or _MAX_PAGE_ROWS, _MAX_PAGE_ROWS)
        tables = []
        for page in self.pages(filter, columns=columns, size=size, order_by=order_by):
            tables.append(page.to_arrow().replace_schema_metadata())
            if limit and sum(map(len, tables)) >= limit:
                break
        return Result(pa.concat_tables(_alike(tables))[:limit])

    def pages(
        self,
        filter: str | None = None,
        *,
        columns: Sequence[str] | None = None,
        size: int = 1000,
        order_by: Order | None = None,
        cursor: str | None = None,
    ) -> Iterator[Result]:
        """As `scan`, in one page or more, ordered by ``order_by`` and then by the key.

        A record that stays unchanged is in exactly one page, also if the node restarts.

        Args:
            cursor: That of an earlier page, to go on after it with the same filter and order.
        """
        filter = checked_filter(filter)
        fields, order = projection(columns, "all"), _order(order_by) if order_by else None
        # A replica that lags would put the cursor past records that it has yet to receive.
        read = self._connection.read or {"consistency": "linearizable"}
        ticket = {"filter": filter, "fields": fields, "limit": size, "orderBy": order, "read": read}
        while True:
            page = self._read("page", **ticket, cursor=cursor)
            yield page
            cursor = page.cursor
            if cursor is None:
                return

    def count(self, filter: str | None = None) -> int:
        """The exact number of records that match."""
        filter = checked_filter(filter)
        return int(self._action("count", filter=filter, read=self._connection.read)["count"])

    def facets(
        self, columns: str | Sequence[str], *, filter: str | None = None, limit: int = 10
    ) -> dict[str, Facet]:
        """The ``limit`` most frequent values of each column, or path such as ``metadata.tag``."""
        filter = checked_filter(filter)
        answer = self._action(
            "facets", fields=names(columns), filter=filter, limit=limit, read=self._connection.read
        )
        schema = self.schema
        return {
            facet["field"]: Facet(
                _json.facet_counts(facet, schema),
                facet["distinct"],
                facet["missing"],
            )
            for facet in answer["facets"]
        }

    @property
    def schema(self) -> pa.Schema:
        """The current columns, as a scan returns them."""

        def attempt() -> pa.Schema:
            with self._connection.call() as client:
                path = flight.FlightDescriptor.for_path(self.name)
                return client.get_schema(path, self._connection.options).schema

        return self._connection.retrying(attempt)

    def describe(self) -> dict[str, Any]:
        """The definition (``collection``) and the ``statistics``, as in the REST API."""
        # Only a call that names a schema is shown precisions, and with them ids that REST lacks.
        found = self._connection.action(
            "describe-collection", Effect.NONE, "current", collection=self.name
        )
        return {key: found[key] for key in found if key not in ("uuid", "schemaId", "columnIds")}

    def add_columns(self, types: Mapping[Any, str | pa.DataType | Vector]) -> None:
        """Adds columns, such as ``{"pages": "int32"}``. They are null in existing records.

        A tuple such as ``("author", "born")`` names a field of a struct, here and in the other
        changes of columns. ``Vector(384)`` or ``"sparse"`` as the type adds a vector column.
        """
        added = _schema_changes.additions(types)
        if _schema_changes.are_attributes(added):
            attributes = {each["path"][0]: each["type"] for each in added}
            self._action("add-attributes", Effect.IDEMPOTENT, attributes=attributes)
        else:
            self._change(added)

    def drop_columns(self, columns: str | Iterable[Column]) -> None:
        """Drops columns. Their values stay in snapshots, and no new column revives them."""
        self._change(_schema_changes.of_each("drop", columns))

    def rename_columns(self, names: Mapping[Any, str]) -> None:
        """Renames columns at once, such as ``{"title": "heading"}``. Two can swap names."""
        self._change(_schema_changes.renames(names))

    def widen_columns(self, types: Mapping[Any, str | pa.DataType]) -> None:
        """Gives columns types that hold all their values, such as ``{"year": "int64"}``.

        Of a vector column, give the type of the components.
        """
        self._change(_schema_changes.widenings(self._definition(), types))

    def make_nullable(self, columns: str | Iterable[Column]) -> None:
        """Lets records lack a value in these columns."""
        self._change(_schema_changes.of_each("make-nullable", columns))

    def set_text_index(
        self,
        column: str,
        analyzer: str | None,
        *,
        k1: float | None = None,
        b: float | None = None,
        normalization: str | None = None,
    ) -> None:
        """Indexes a string column for `Match` queries, as with ``"english"``; None ends that.

        With ``normalization="unaccent"``, a word is found with and without its accents.
        """
        if analyzer is None:
            self._change(_schema_changes.without_text_index(column))
            return
        # The node checks the key "text" of a definition, and stores any property.
        present = self._action("describe-collection")["collection"]
        settings = {"analyzer": analyzer, "k1": k1, "b": b, "normalization": normalization}
        index = _json.request(settings)
        alteration = {"from": present, "to": {**present, "text": {column: index}}}
        self._connection.action("alter-collection", Effect.UNREPEATABLE, **alteration)

    def properties(self) -> dict[str, str]:
        """The table's properties, such as ``expiry.after``."""
        return self._definition().properties

    def set_properties(self, values: Mapping[str, str | None]) -> None:
        """Sets properties at once, and removes those whose value is None. The others stay."""
        self._change(_schema_changes.properties(values))

    def purge(self) -> dict[str, Any]:
        """Removes deleted and replaced values from every replica's files, and waits for that.

        Returns what may still hold such values, such as ``snapshots`` and ``backups``, with the
        keys of the REST API.
        """
        report: dict[str, Any] = self._action("purge")
        return report

    def estimate_backfill(self, field: str) -> BackfillEstimate:
        """How much `backfill` would embed. This runs no model."""
        left = self._action("backfill", field=field, estimate=True)
        return BackfillEstimate(left["rows"], left["tokens"])

    def backfill(self, field: str, *, rate: int | None = None) -> BackfillResult:
        """Has the nodes embed the stored texts that lack a field's vector, and waits for that.

        ``rate`` limits the records per second, in place of the default pacing.
        """
        done = self._action("backfill", field=field, rate=rate)
        return BackfillResult(done["filled"], done["embedded"], done["refused"], done["refusals"])

    def change_model(
        self,
        model: str | None = None,
        *,
        mode: Literal["estimate", "prepare", "switch", "undo"] = "switch",
        field: str | None = None,
        new_field: str | None = None,
        source: str | None = None,
        queries: Sequence[str] | None = None,
        k: int = 10,
        min_overlap: float | None = None,
    ) -> ModelChange:
        """Fills a new vector column with another model, and switches searches by text to it.

        The node does the work. Call again to continue a change that was interrupted.

        Args:
            model: One that the nodes have. An undo takes none.
            mode: ``estimate`` changes nothing, ``prepare`` stops before the switch, and ``undo``
                switches back.
            field: The old vector column, if several have a model.
            new_field: By default, the old name with a number.
            source: The text column, if the collection does not name it.
            queries: Their k old and new results are compared; by default, those of stored records.
            min_overlap: Raises `ConflictError` instead of switching, if the overlap is lower.
        """
        report = self._action(
            "change-model",
            model=model,
            mode=mode,
            field=field,
            newField=new_field,
            source=source,
            queries=None if queries is None else names(queries),
            k=None if mode == "undo" else k,
            minOverlap=min_overlap,
        )
        return ModelChange(
            report["oldField"],
            report["newField"],
            report["model"],
            report["activeField"],
            report["texts"],
            report["tokens"],
            report["truncatedTexts"],
            report.get("overlap"),
        )

    def flush(self) -> None:
        """Seals the growing segments. Neither durability nor searches need this."""
        self._action("flush")

    def create_snapshot(self, name: str, *, keep_for: timedelta | None = None) -> Snapshot:
        """Keeps the current state under a name, by default until it is deleted."""
        keep = None if keep_for is None else _json.duration(keep_for)
        wanted = _json.request({"name": name, "keepFor": keep})
        return _snapshot(self._action("create-snapshot", Effect.UNREPEATABLE, snapshot=wanted))

    def list_snapshots(self) -> list[Snapshot]:
        """The snapshots, oldest first."""
        return [_snapshot(each) for each in self._action("list-snapshots")["snapshots"]]

    def delete_snapshot(self, name: str) -> None:
        """Deletes a snapshot, and frees the files that only it has."""
        self._action("delete-snapshot", Effect.UNREPEATABLE, snapshot=name)

    def at(self, snapshot: str | Snapshot) -> "Collection":
        """A snapshot as a read-only collection.

        A moment or a sequence number reads the present if no write is later, and otherwise the
        newest snapshot up to it, with a warning.
        """
        name = snapshot.name if isinstance(snapshot, Snapshot) else snapshot
        view = Collection(self._connection, f"{self.name}@{name}")
        resolved = view._action_if_known("resolve-address")
        if resolved is not None:
            state = resolved["collection"].partition("@")[2]
            if state != name and not state.startswith("present:"):
                warn(f"{view.name!r} reads the snapshot {state!r}, without any write after it")
            view = Collection(self._connection, f"{self.name}@{state}")
        view._definition()
        return view

    def _action_if_known(self, name: str, /, **body: object) -> Any:
        """None from a node that is too old for it."""
        try:
            return self._action(name, **body)
        except InvalidInputError as error:
            if not is_unknown_action(error, name):
                raise
            return None

    def _definition(self) -> Definition:
        return Definition.fetch(self._connection, self.name)

    def _action(self, name: str, effect: Effect = Effect.NONE, /, **body: object) -> Any:
        return self._connection.action(name, effect, collection=self.name, **body)

    def _read(self, kind: str, **ticket: object) -> Result:
        ticket.setdefault("read", self._connection.read)
        return Result(self._connection.table(kind, collection=self.name, **ticket))

    def _write(
        self,
        changes: Callable[[Definition], Iterable[pa.Table]],
        total: int | None,
        embed: Embed = None,
    ) -> WriteResult:
        definition = self._definition().with_models(self._models).embedding(embed)
        upload = Upload(self._connection, definition, fenced(self.name), Effect.IDEMPOTENT)
        try:
            result = WriteResult._of(*upload.send(changes(definition), total))
        except BaseException as error:
            if isinstance(error, VicinalError):
                error.written = upload.written
            if upload.written:
                add_note(error, f"The first {upload.written:,} rows were written to {self.name!r}.")
            raise
        upload.warn_if_split(self.name)
        return result

    def _change(self, changes: list[Change]) -> None:
        self._action("update-schema", Effect.UNREPEATABLE, changes=changes)

    def _write_where(
        self, action: str, filter: str | None, schema: str | None = None, **body: object
    ) -> WriteResult:
        if not (checked_filter(filter) or "").strip():
            raise InvalidInputError(
                f"the filter is {filter!r}; expected a SQL condition, or 'TRUE' for all records",
                "INVALID_FILTER",
            )
        # Below format version 17, a first attempt that still runs could reach later writes' rows.
        body |= {"collection": self.name, "filter": filter}
        result = self._connection.action(action, Effect.UNREPEATABLE, schema, **body)
        warn_as_told(result)
        return WriteResult._of(result)


def _alike(parts: Iterable[Rows]) -> list[Rows]:
    """The responses to several requests, between which the schema may have changed."""
    listed = list(parts)
    if any(each.schema != listed[0].schema for each in listed):
        raise UnavailableError("Cannot read on: the columns changed meanwhile; repeat the call")
    return listed


def _joined(batches: Iterable[pa.RecordBatch]) -> Result:
    return Result(pa.Table.from_batches(_alike(batches)))


def _single(neighbors: Iterable[pa.RecordBatch]) -> Result:
    """Without the numbers of the query and the rank."""
    return Result(pa.Table.from_batches(_alike(neighbors)).remove_column(0).remove_column(0))


def _order(order: Order) -> list[dict[str, object]]:
    keys = []
    is_one = isinstance(order, str) or order[1:] in [("ascending",), ("descending",)]
    terms: Any = [order] if is_one else order
    for each in terms:
        column, direction = (each, "ascending") if isinstance(each, str) else each
        if direction not in ("ascending", "descending"):
            raise InvalidInputError(f"order {direction!r}; expected 'ascending' or 'descending'")
        keys.append({"field": column, "descending": direction == "descending"})
    return keys


def _snapshot(document: Mapping[str, Any]) -> Snapshot:
    expiry = document.get("expiresAt")
    return Snapshot(
        document["name"],
        document["records"],
        datetime.fromisoformat(iso_text(document["createdAt"])),
        datetime.fromisoformat(iso_text(expiry)) if expiry else None,
    )
