"""Sends one query as an action. Streams more, and resumes after the last answered one."""

import json
import struct
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Literal, TypeAlias, TypedDict

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
from pyarrow import flight

from vicinal import _cancellation, _columns, _forks, _frames, _json, _layouts
from vicinal._connection import FLIGHT_ERRORS, Connection, empty_batch, is_unknown_action
from vicinal._definition import VECTOR, Definition
from vicinal._embedding import FieldModel
from vicinal._inference import names
from vicinal._sql import checked_filter
from vicinal.errors import InvalidInputError, VicinalError

Query: TypeAlias = Any
"""A vector, a text, a `Match` or a sparse vector; or many vectors or texts, as a batch."""

Operator: TypeAlias = Literal["any", "all", "phrase"]

MAX_BATCH_QUERIES = 1024
_MAX_BATCH_BYTES = 1 << 20
_RERANKED = 50  # The node's default.
# A node reads four batches ahead, so with fewer a send never waits for this thread to read.
_IN_FLIGHT = 3
_ACTION = "search-table"
_LENGTH = struct.Struct("<i")


@dataclass(frozen=True)
class Match:
    """A keyword query of a column with a text index. A hit's distance is its negated BM25 score.

    Attributes:
        text: The words, which are never syntax.
        operator: Whether a record needs any of them, all, or all as a phrase.
        highlight: Adds the column ``_highlights``. Under the name of the text column, it lists
            the ``start`` and ``end`` of each match, as indices of a Python string.
        prefix: The last word also matches the words that begin with it, as while a user types.
        fuzzy: Words also match with one or two typing errors. A phrase cannot be fuzzy.
    """

    text: str
    operator: Operator = "any"
    highlight: bool = False
    prefix: bool = False
    fuzzy: bool = False


@dataclass(frozen=True)
class Rerank:
    """A last stage of a search, in which a model on the node scores the best candidates.

    ``_distance`` is then the negated score, and the ``_score`` of a hybrid search is the score.

    Attributes:
        model: The name of a folder in the node's directory ``reranking.models``.
        column: The string column that the model reads.
        query: What the texts are scored against. By default, the text that is searched for.
            For a batch of query vectors, this can be a list with one text for each vector.
        candidates: How many records or groups are scored; by default, 50.
        min_score: The lowest score that is returned.
    """

    model: str
    column: str
    query: str | Sequence[str] | None = None
    candidates: int | None = None
    min_score: float | None = None


def rerank_keys(rerank: Rerank | None) -> dict[str, object] | None:
    if rerank is None:
        return None
    if not isinstance(rerank, Rerank):
        raise InvalidInputError(f"rerank is {rerank!r:.40}; expected a Rerank(model, column)")
    return _json.request(
        {
            "model": rerank.model,
            "field": rerank.column,
            "query": rerank.query,
            "candidates": rerank.candidates,
            "minScore": rerank.min_score,
        }
    )


def query_keys(query: Query) -> dict[str, object]:
    """The keys of a search or a branch that hold one query."""
    if isinstance(query, Match):
        return {"match": query.text, **match_options(query)}
    return {"sparse" if isinstance(query, Mapping) else "vector": query}


def match_options(query: Match) -> dict[str, object]:
    """The keys that say how a text is matched."""
    unit = {"highlight": "code_points"} if query.highlight else {}
    # Nodes of earlier releases refuse these keys, so they are sent only if they are set.
    flags = {"prefix": query.prefix, "fuzzy": query.fuzzy}
    return {"operator": query.operator, **unit, **{key: on for key, on in flags.items() if on}}


class SearchOptions(TypedDict, total=False):
    """The keyword arguments of a search.

    Attributes:
        filter: A SQL condition that applies before neighbors are counted; or one for each query.
        columns: What to return beside the key. By default, all but the vectors.
        field: The vector or text column, if there are several.
        exact: Compares with every record, without the index.
        ef: The effort of the graph search.
        recall_target: In place of ef, the share of the true neighbors to find.
        offset: Neighbors to skip.
        max_distance: The largest distance.
        group_by: An attribute or path. Then k counts values, each with up to group_size hits.
        mmr: Maximal marginal relevance's lambda: 1 ranks by distance, and 0 by diversity.
        mmr_candidates: The neighbors that it picks from; by default 5 k, from 20 to 1,000.
        rerank: The model that chooses among the best neighbors.
    """

    filter: str | Sequence[str | None] | None
    columns: Sequence[str] | None
    field: str | None
    exact: bool
    ef: int | None
    recall_target: float | None
    offset: int
    max_distance: float | None
    group_by: str | None
    group_size: int | None
    mmr: float | None
    mmr_candidates: int | None
    rerank: Rerank | None


def is_single(query: Query) -> bool:
    if isinstance(query, str | Mapping | Match):
        return True
    if _frames.is_frame(query) or _columns.is_scalar(query):
        raise InvalidInputError(
            f"the query is a {type(query).__name__}; expected a vector, a matrix, a text, or one"
            " column of a frame. To search by a record's key, call recommend()"
        )
    first = _first(query)
    if isinstance(first, Match):
        raise InvalidInputError("a batch of Match queries; search for one at a time")
    return first is not None and not isinstance(first, str) and _columns.is_scalar(first)


def projection(columns: Sequence[str] | None, default: str) -> str | list[str]:
    return default if columns is None else names(columns) or "id"


class Search:
    """The queries of one call."""

    def __init__(
        self, connection: Connection, collection: str, k: int, options: SearchOptions
    ) -> None:
        if unknown := options.keys() - SearchOptions.__optional_keys__:
            known = ["k", *SearchOptions.__annotations__]
            raise InvalidInputError(
                f"unknown search options {sorted(unknown)}; expected some of {known}"
            )
        self._connection = connection
        self._collection = collection
        self._search = _document(k, options)
        per_query = not _columns.is_scalar(options.get("filter"))
        self._filters = self._search.pop("filter") if per_query else None
        checked_filter(self._search.get("filter"))
        rerank = self._search.get("rerank", {})
        self._texts = None if _columns.is_scalar(rerank.get("query")) else rerank.pop("query")
        self._answered = 0
        self._is_described = False
        self._model: FieldModel | None = None

    def of(self, query: Query) -> Iterator[pa.RecordBatch]:
        """The neighbors, in one batch at least."""
        if isinstance(query, str):
            return self.described(text=query)
        if isinstance(query, Mapping | Match):
            return self.described(**query_keys(query))
        if is_single(query):
            query = np.asarray(query.values if isinstance(query, pa.ListScalar) else query)[None]
        elif isinstance(_first(query), str):
            rerank = self._search.get("rerank")
            if self._texts is None and rerank and "query" not in rerank:
                self._texts = query
            if "field" not in self._search:
                self._name_text_vector()
            self._model = FieldModel(self._connection, self._collection, self._search.get("field"))
            query = self._model.embed(query)
        return self._run(_columns.to_arrow("query", query, VECTOR))

    def described(self, **query: object) -> Iterator[pa.RecordBatch]:
        """The neighbors of a query that is part of the command."""
        self._search.update(query)
        self._is_described = True
        return self._run(pa.nulls(0, pa.list_(pa.float32())))

    def _name_text_vector(self) -> None:
        """A batch of texts is sent as vectors, for which the node may choose another column."""
        definition = Definition.fetch(self._connection, self._collection)
        field = definition.text_vector()
        incomplete = list(filter(definition.is_incomplete, definition.original_vectors()))
        if not field and incomplete:
            raise InvalidInputError(
                f"Cannot choose a vector column: {incomplete[0]!r} is not complete; run its"
                " backfill, or name it to search the records that have a vector"
            )
        if field and definition.original_vectors() != [field]:
            self._search["field"] = field

    def _run(self, vectors: pa.Array) -> Iterator[pa.RecordBatch]:
        columns = {"vector": vectors}
        if self._filters is not None:
            columns["filter"] = _columns.to_arrow("filter", self._filters, "string")
            if len(self._filters) != len(vectors):
                raise InvalidInputError(
                    f"{len(self._filters)} filters for {len(vectors)} query vectors;"
                    " expected one SQL text, or one for each"
                )
        if self._texts is not None:
            columns["match"] = _columns.to_arrow("the query of rerank", self._texts, "string")
            if len(columns["match"]) != len(vectors):
                raise InvalidInputError(
                    f"{len(columns['match'])} texts to rerank by for {len(vectors)} query vectors;"
                    " expected one text, or one for each"
                )
        queries = _layouts.plain(pa.table(columns))
        packed = self._packed(vectors) if len(columns) == 1 else None
        retry, delivered = self._connection.retry(), 0
        with self._connection.progress("searching", "queries", len(queries)) as progress:
            while True:
                self._answered = delivered
                try:
                    rest = queries.slice(self._answered)
                    batches = self._exchange(rest) if packed is None else self._ask(packed, rest)
                    for index, batch in enumerate(_forks.owned_by_parent(batches)):
                        _cancellation.check()
                        # A stream stays with the collection that it began with.
                        if self._model and index == 0:
                            self._model.require_unchanged()
                        retry.reset()
                        delivered = self._answered
                        progress.reach(self._answered)
                        yield batch
                    return
                except VicinalError as error:
                    if delivered >= max(1, len(queries)):
                        return  # Only the end of the stream was lost.
                    retry.after(error)

    def _packed(self, vectors: pa.Array | pa.ChunkedArray) -> bytes | None:
        """The data of the action, if it takes these queries: one, which needs no conversion."""
        if _ACTION in self._connection.unknown_actions:
            return None
        if self._is_described:
            return b""
        if len(vectors) != 1 or not isinstance(vector := vectors[0], pa.FixedSizeListScalar):
            return None
        values = vector.values
        if values is None or values.type != pa.float32() or values.null_count:
            return None
        return bytes(values.to_numpy().astype("<f4", copy=False).data)

    def _ask(self, packed: bytes, query: pa.Table) -> Iterator[pa.RecordBatch]:
        document = self._command().encode()
        action = flight.Action(_ACTION, _LENGTH.pack(len(document)) + document + packed)
        try:
            with self._connection.call() as client:
                [result] = client.do_action(action, self._connection.options)
        except VicinalError as error:
            if isinstance(error, InvalidInputError) and is_unknown_action(error, _ACTION):
                self._connection.unknown_actions.add(_ACTION)
            elif error.code != "TOO_LARGE":  # A stream needs fewer copies of its answer.
                raise
        else:
            body = result.body
            start = _LENGTH.size + _LENGTH.unpack_from(body)[0]
            self._answered = 1
            # The copy aligns the columns.
            yield pa.ipc.open_stream(body[start:].to_pybytes()).read_next_batch()
            return
        yield from self._exchange(query)

    def _command(self) -> str:
        command = {
            "collection": self._collection,
            "search": self._search,
            "read": self._connection.read,
            "filterColumn": None if self._filters is None else "filter",
        }
        return _json.dumps({"nearest": _json.request(command)})

    def _exchange(self, queries: pa.Table) -> Iterator[pa.RecordBatch]:
        text = self._command()
        with self._connection.call() as client:
            writer, reader = client.do_exchange(
                flight.FlightDescriptor.for_command(text), self._connection.options
            )
            try:
                yield from self._converse(queries, writer, reader)
            except FLIGHT_ERRORS:
                writer.close()  # Raises the node's error, in place of the one that it caused.
                raise
            finally:
                reader.cancel()
                with suppress(*FLIGHT_ERRORS):  # The cancellation, or what is being raised.
                    writer.close()

    def _converse(
        self,
        queries: pa.Table,
        writer: flight.FlightStreamWriter,
        reader: flight.FlightStreamReader,
    ) -> Iterator[pa.RecordBatch]:
        first = self._answered
        sent = [first]
        writer.begin(queries.schema)
        for batch in _layouts.batches(queries, MAX_BATCH_QUERIES, _MAX_BATCH_BYTES):
            while len(sent) > _IN_FLIGHT and self._answered < sent[-_IN_FLIGHT]:
                yield self._receive(next(reader, None), first)
            writer.write_batch(batch)
            sent.append(sent[-1] + batch.num_rows)
        writer.done_writing()
        while self._answered < sent[-1]:
            yield self._receive(next(reader, None), first)
        for chunk in reader:
            yield self._receive(chunk, first)
        writer.close()
        if not self._answered:
            yield empty_batch(reader.schema)

    def _receive(self, chunk: flight.FlightStreamChunk | None, first: int) -> pa.RecordBatch:
        if chunk is None:
            raise flight.FlightUnavailableError("the stream ended before its answers")
        self._answered = first + json.loads(chunk.app_metadata.to_pybytes())["answered"]
        batch = chunk.data
        if not first:
            return batch
        # A resumed stream numbers its queries from 0.
        numbers = pc.add(batch.column(0), pa.scalar(first, pa.int32()))
        return batch.set_column(0, batch.schema.field(0), numbers)


def candidates(k: int, options: Mapping[str, Any]) -> int:
    """How many of the nearest records or groups decide the result."""
    offset: int = options.get("offset") or 0
    if isinstance(rerank := options.get("rerank"), Rerank):
        k, offset = rerank.candidates or _RERANKED, 0
    if options.get("mmr_candidates") is not None:
        return int(options["mmr_candidates"])
    return k + offset if options.get("mmr") is None else min(1000, max(20, 5 * k) + offset)


def _first(values: Any) -> object:
    first = next(iter(values), None)
    return first.as_py() if isinstance(first, pa.Scalar) else first


def _document(k: int, options: SearchOptions) -> dict[str, Any]:
    mmr = _json.request({"lambda": options.get("mmr"), "candidates": options.get("mmr_candidates")})
    if mmr:
        mmr.setdefault("candidates", candidates(k, options))
    return _json.request(
        {
            "k": k,
            "filter": options.get("filter"),
            "fields": projection(options.get("columns"), "attributes"),
            "field": options.get("field"),
            "mode": "exact" if options.get("exact") else None,
            "ef": options.get("ef"),
            "recallTarget": options.get("recall_target"),
            "offset": options.get("offset"),
            "maxDistance": options.get("max_distance"),
            "groupBy": options.get("group_by"),
            "groupSize": options.get("group_size"),
            "mmr": mmr or None,
            "rerank": rerank_keys(options.get("rerank")),
        }
    )
