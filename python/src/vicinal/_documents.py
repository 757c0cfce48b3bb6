"""A collection as texts with metadata, which is how LangChain and LlamaIndex see it."""

import copy
import json
import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import Enum, auto
from functools import cached_property
from numbers import Real
from typing import Any, TypeAlias

import pyarrow as pa

from vicinal import _json, _search
from vicinal._collection import Collection
from vicinal._columns import is_scalar
from vicinal._conditions import ALWAYS, Condition, Operand, all_of, any_of, choice, listed
from vicinal._database import Database, connect
from vicinal._definition import SPARSE, VECTOR, Definition, spelled
from vicinal._inference import Metric, names, type_at
from vicinal._result import Result
from vicinal._search import Match, Operator
from vicinal._sql import quoted
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError, NotFoundError

Filter: TypeAlias = str | Mapping[str, Any] | None
"""SQL, or a dict such as ``{"lang": "en", "year": {"$gte": 2020}}``."""

METADATA = "metadata"
_RANGES = ("$gt", "$gte", "$lt", "$lte", "$between")
_HYBRID_CANDIDATES = 100
_IDS_PER_SCAN = 1000
# The position of the column in a result. Its name gives way to the collection's own columns.
_GROUP_SCORES = -2
# A branch cannot weigh nothing. With this, it only breaks ties.
_LEAST_WEIGHT = 1e-30


class Matching(Enum):
    """Decides the comparisons that can be read in two ways, such as that of 20 with "20.00"."""

    STRICT = auto()
    """A string matches only as a whole, and no plain number. None stands for a missing value."""
    DEFAULT = auto()
    """A range of numbers matches strings that spell one. LlamaIndex's rules apply in its store."""
    LENIENT = auto()
    """A number also equals the strings that spell it."""


@dataclass(frozen=True)
class Entry:
    """A document. ``own`` has the columns that a framework keeps for itself."""

    id: str
    text: str
    metadata: dict[str, Any]
    own: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Layout:
    """Which columns are not metadata, and the metric and analyzer of a new collection."""

    text: str = "text"
    vector: str | None = None
    metric: Metric | None = None
    own: Mapping[str, str] = field(default_factory=dict)
    analyzer: str | None = None


class DocumentStore:
    """Its collection is created by the first write, which tells the dimension."""

    def __init__(self, database: Database | str, name: str, layout: Layout) -> None:
        self.database = connect(database) if isinstance(database, str) else database
        self._collection = Collection(self.database._connection, name)
        self._layout = layout
        self.open()  # Refuses a collection that does not fit.

    def open(self) -> "Documents | None":
        try:
            return self._documents()
        except NotFoundError:
            return None

    def add(self, entries: Sequence[Entry], vectors: Sequence[Sequence[float]]) -> list[str]:
        """Returns the ids that searches will return."""
        if not entries:
            return []
        return (self.open() or self._create(len(vectors[0]))).add(entries, vectors)

    def _create(self, dimension: int) -> "Documents":
        layout = self._layout
        self.database.create_collection(
            self._collection.name,
            vectors={layout.vector or "embedding": dimension},
            metric=layout.metric,
            types={"id": "string", layout.text: "string", METADATA: "json", **layout.own},
            text={layout.text: layout.analyzer} if layout.analyzer else None,
            if_exists="open",
        )
        return self._documents()

    def _documents(self) -> "Documents":
        return Documents(self._collection, self._collection._definition(), self._layout)


class Documents:
    """A metadata key is the column of its name, or where that is null, a key in ``metadata``.

    So documents keep their values when a column is added after they were written.
    """

    def __init__(self, collection: Collection, definition: Definition, layout: Layout) -> None:
        self.collection = collection
        self.matching = Matching.DEFAULT
        self._key = definition.key
        # Of a composite key, the column that a plain id stands for.
        self._id = [self._key[0], *(n for n in self._key if n != definition.partition_key)][-1]
        self._original = {*definition.required, definition.partition_key}
        self._text = layout.text
        self._vector = layout.vector or definition.only_vector("name one with vector_column=")
        self._types = {
            name: kind for name, kind in definition.types.items() if kind not in (VECTOR, SPARSE)
        }
        if self._text not in self._types or self._vector not in definition.vectors:
            raise InvalidInputError(
                f"text_column={self._text!r}, vector_column={self._vector!r}; expected columns of"
                f" {collection.name!r}, which has {list(definition.types)}"
            )
        self._metric = definition.vectors[self._vector]["metric"]
        if layout.metric not in (None, self._metric):
            raise InvalidInputError(
                f"metric={layout.metric!r}, but {collection.name!r} has {self._metric!r};"
                " leave it out, or use a new collection"
            )
        self._analyzer = definition.properties.get(f"text.{self._text}.analyzer")
        if layout.analyzer not in (None, self._analyzer):
            raise InvalidInputError(
                f"analyzer={layout.analyzer!r}, but {collection.name!r} has {self._analyzer!r};"
                f" leave it out, or call set_text_index({self._text!r}, {layout.analyzer!r})"
                " on the collection"
            )
        self._own = [name for name in layout.own if name in self._types]
        self._has_metadata = self._types.get(METADATA, "").startswith(("json", "map", "struct"))
        taken = {self._text, *self._own, *([METADATA] if self._has_metadata else [])}
        self.columns = [name for name in self._fields() if name not in taken]

    def add(self, entries: Sequence[Entry], vectors: Sequence[Sequence[float]]) -> list[str]:
        rows = [self._row(*each) for each in zip(entries, vectors, strict=True)]
        self.collection.upsert(rows)
        return [
            entry.id if self._whole_key(entry.id) else self._id_of(row)
            for entry, row in zip(entries, rows, strict=True)
        ]

    def get(self, ids: Iterable[str]) -> list[Entry]:
        rows = self.collection.get(self.keys(ids), columns=self._fields())
        return [self._entry(row) for row in rows]

    def scan(self, filter: Filter) -> list[Entry]:
        rows = self.collection.scan(self.sql(filter), columns=self._fields())
        return [self._entry(row) for row in rows]

    def match(self, text: str, operator: Operator = "any") -> Match:
        """The keyword query of a text."""
        if self._analyzer is None:
            raise InvalidInputError(
                f"Cannot search {self.collection.name!r} by keywords: {self._text!r} has no text"
                f" index. Call set_text_index({self._text!r}, 'english') on the collection, or"
                " create it with analyzer='english'"
            )
        return Match(text, operator)

    def search(
        self, query: Sequence[float] | Match, k: int, filter: Filter, **options: Any
    ) -> list[tuple[Entry, float]]:
        """The nearest documents, with their distances."""
        column = self._text if isinstance(query, Match) else self._vector
        if options.get("columns") is not None:
            # No document is whole without these.
            needed = [*(self._key if len(self._key) > 1 else []), self._text, *self._own]
            wanted = (spelled(name, self._types) for name in names(options["columns"]))
            options["columns"] = list(dict.fromkeys([*needed, *wanted]))
        found = self.collection.search(query, k, filter=self.sql(filter), field=column, **options)
        return self._ranked(found)

    def search_hybrid(
        self,
        words: Match,
        vector: Sequence[float],
        k: int,
        filters: Sequence[str | None],
        *,
        alpha: float | None = None,
        candidates: int | None = None,
        exact: bool = False,
        offset: int = 0,
        group_by: str | None = None,
        group_size: int | None = None,
        max_distance: float | None = None,
        **unknown: Any,
    ) -> list[tuple[Entry, float]]:
        """The best documents that match one of several disjoint filters, with their scores.

        Without alpha, ranks are fused. With it, scores are, and it is the weight of the vector.
        The largest distance limits the vector search.
        """
        if unknown or not (alpha is None or 0 <= alpha <= 1):
            raise InvalidInputError(
                f"hybrid search with {unknown or {'alpha': alpha}}; expected alpha from 0 to 1,"
                " operator, candidates, exact, offset, group_by, group_size or max_distance"
            )
        queries: dict[str, Any] = {self._text: words, self._vector: vector}
        weights = None if alpha is None else {self._text: 1 - alpha, self._vector: alpha}
        where = filters[0]
        if len(filters) > 1:
            candidates = candidates or max(_HYBRID_CANDIDATES, k + offset)
            options = {"exact": exact, "group_by": group_by, "group_size": group_size}
            found = [
                self.search_any(each, candidates, filters, **options) for each in queries.values()
            ]
            where = self.has_id(entry.id for hits in found for entry, _ in hits).sql
        fused = self.collection.hybrid_search(
            queries,
            k,
            filter=where,
            fusion="rrf" if weights is None else "weighted",
            weights={name: max(weight, _LEAST_WEIGHT) for name, weight in (weights or {}).items()},
            candidates=candidates,
            exact=exact,
            offset=offset,
            group_by=group_by,
            group_size=group_size,
            max_distance=None if max_distance is None else {self._vector: max_distance},
        )
        return self._ranked(fused, _GROUP_SCORES if group_by else 0)

    def _ranked(self, found: Result, scores: int = 0) -> list[tuple[Entry, float]]:
        """Pairs the documents with the distances or scores in the column of that position."""
        values = found.to_arrow().column(scores).to_pylist()
        return list(zip(map(self._entry, found), values, strict=True))

    def search_any(
        self, query: Sequence[float] | Match, k: int, filters: Sequence[str | None], **options: Any
    ) -> list[tuple[Entry, float]]:
        """As `search`, among the documents that match one of several disjoint filters."""
        if len(filters) == 1:
            return self.search(query, k, filters[0], **options)
        count = _search.candidates(k, options)
        nearest = {**options, "mmr": None, "mmr_candidates": None, "rerank": None, "offset": 0}
        found = [hit for each in filters for hit in self.search(query, count, each, **nearest)]
        if not options.get("group_by"):
            found = sorted(found, key=lambda hit: hit[1])[:count]
            if count == k and options.get("mmr") is None and not options.get("rerank"):
                return found
        return self.search(query, k, self.has_id(entry.id for entry, _ in found).sql, **options)

    def similarity(self, distance: float) -> float:
        """The cosine or the inner product; of other metrics, a score from 1 down to 0."""
        if self._metric == "cosine":
            return 1 - distance
        return -distance if self._metric == "dot" else 1 / (1 + distance)

    def keys(self, ids: Iterable[str]) -> list[Any]:
        """The id of a composite key is its JSON array, or a plain id that only one key has."""
        if isinstance(ids, str):
            raise InvalidInputError(f"ids {ids!r}; expected a list of them")
        ids = list(map(str, ids))
        if len(self._key) == 1:
            return list(ids)
        known = {each: self._whole_key(each) for each in ids}
        known.update(self._find([each for each, key in known.items() if key is None]))
        return [known[each] for each in ids if known[each] is not None]

    def _whole_key(self, id: str) -> tuple[Any, ...] | None:
        """None for a plain id, which lacks the other parts of a composite key."""
        if len(self._key) == 1:
            return (id,)
        try:
            key = json.loads(id)
        except ValueError:
            return None
        if isinstance(key, list) and len(key) != len(self._key):
            raise InvalidInputError(f"id {id!r:.80}; expected ids as JSON arrays of {self._key}")
        return tuple(key) if isinstance(key, list) else None

    def _find(self, plain_ids: list[str]) -> dict[str, tuple[Any, ...]]:
        """The keys of the documents that have these ids."""
        found: dict[str, tuple[Any, ...]] = {}
        for start in range(0, len(plain_ids), _IDS_PER_SCAN):
            where = self._is_among(self._id, plain_ids[start : start + _IDS_PER_SCAN])
            for row in self.collection.scan(where.sql, columns=self._key):
                id, key = str(row[self._id]), tuple(row[name] for name in self._key)
                if found.setdefault(id, key) != key:
                    raise InvalidInputError(
                        f"id {id!r} belongs to the documents {_json.dumps(found[id])} and"
                        f" {_json.dumps(key)}; pass one of these as the id"
                    )
        return found

    def _is_among(self, name: str, ids: list[str]) -> Condition:
        column = self.column(name)
        return column.test("$in", list(map(int, ids)) if column.type.startswith("int") else ids)

    def has_id(self, ids: Iterable[str]) -> Condition:
        keys = self.keys(ids)
        if len(self._key) == 1:
            return self._is_among(self._id, keys)
        columns = [self.column(name) for name in self._key]
        return any_of(
            all_of(column.test("$eq", value) for column, value in zip(columns, key, strict=True))
            for key in keys
        )

    def column(self, name: str, *path: str) -> Operand:
        """Its type is empty if the collection has no such column or field."""
        kind = self._types.get(name, "")
        if path and kind not in ("", "json"):
            kind = type_at(self._schema.field(name), path)
        return Operand(".".join(map(quoted, [name, *path])), kind)

    @cached_property
    def _schema(self) -> pa.Schema:
        return self.collection.schema

    def sql(self, filter: Filter) -> str | None:
        if isinstance(filter, str) or filter is None:
            return filter
        return self.condition(filter).as_filter()

    def condition(self, filter: Mapping[str, Any]) -> Condition:
        if not isinstance(filter, Mapping):
            raise InvalidInputError(f"filter {filter!r:.60}; expected a dict", "INVALID_FILTER")
        return all_of(self._clause(key, value) for key, value in filter.items())

    def _clause(self, key: str, value: Any) -> Condition:
        if key in ("$and", "$or", "$not"):
            parts = map(self.condition, value if isinstance(value, list | tuple) else [value])
            if key == "$and":
                return all_of(parts)
            return any_of(parts) if key == "$or" else ~any_of(parts)
        if key.startswith("$"):
            raise InvalidInputError(f"operator {key}; expected $and, $or or $not", "INVALID_FILTER")
        tests = value if isinstance(value, Mapping) and value else {"$eq": value}
        return all_of(self.test(key, operator, each) for operator, each in tests.items())

    def test(self, key: str, operator: str, value: Any) -> Condition:
        return self.where(key, lambda operand: self.compare(operand, operator, value))

    def where(self, key: str, test: Callable[[Operand], Condition]) -> Condition:
        """Tests the first of a key's places that has a value."""
        *earlier, last = self._places(key)
        condition = test(last)
        for place in reversed(earlier):
            condition = choice(place.test("$exists", True), test(place), condition)
        return condition

    def compare(self, operand: Operand, operator: str, value: Any) -> Condition:
        """Lets plain numbers match decimals, which JSON has as strings, if `matching` says so."""
        values = listed(value)
        is_lenient = (
            self.matching is Matching.LENIENT
            or (self.matching is Matching.DEFAULT and operator in _RANGES)
            or any(isinstance(each, Decimal) for each in values)
        )
        if (
            is_lenient
            and operand.type == "json"
            and any(map(_is_plain_number, values))
            and self._has_decimals(operand)
        ):
            exact = [_decimal(each) if _is_plain_number(each) else each for each in values]
            value = exact[0] if is_scalar(value) else exact
        return operand.test(operator, value)

    def _has_decimals(self, operand: Operand) -> bool:
        """Without any, the comparison of plain numbers is exact, and can use an index."""
        candidates = f"{operand.sql} BETWEEN '-' AND ':' OR {operand.sql} = 'Infinity'"
        try:
            return self.exists(f"({candidates}) AND {operand.test('$gte', -math.inf).sql}")
        except InvalidInputError as error:
            if error.code != "INVALID_FILTER":
                raise
            return False  # A node of 0.2.0 lacks DECIMAL, and compares only numbers.

    def delete_where(
        self, condition: Callable[["Documents"], Condition], among: Condition = ALWAYS
    ) -> None:
        """Deletes what a filter matches under every `Matching`, and warns of the rest."""
        readings = dict.fromkeys(condition(self._with(each)) for each in Matching)
        self.collection.delete(filter=all_of([among, *readings]).as_filter())
        if len(readings) == 1:
            return
        doubtful = all_of([among, any_of(readings)]).sql
        for row in self.collection.scan(doubtful, columns=self._fields(), limit=1):
            warn(
                f"Kept documents such as {self._entry(row).id!r}: whether the filter matches them"
                " depends on a number in a string, a part of a string, or a comparison with None."
                " To delete them, pass their ids, or give numbers as Decimal"
            )

    def _with(self, matching: Matching) -> "Documents":
        other = copy.copy(self)
        other.matching = matching
        return other

    def exists(self, sql: str) -> bool:
        return len(self.collection.scan(sql, columns=[], limit=1)) > 0

    def _places(self, key: str) -> list[Operand]:
        """A key with dots is a path into nested metadata, unless a document has that very key."""
        if key in self.columns and key in self._original:
            # It was not added later, and a second place would make a search ask every shard.
            return [self.column(key)]
        places = []
        for path in dict.fromkeys([(key,), tuple(key.split("."))]):
            if path[0] in self.columns or not self._has_metadata:
                places.append(self.column(*path))
            if self._has_metadata:
                places.append(self.column(METADATA, *path))
        known = [place for place in places if place.type]
        # The node refuses a literal of another type, and explains a place that does not exist.
        fitting = [each for each in known if _family(each) in ("json", _family(known[0]))]
        return fitting or places[-1:]

    def _fields(self) -> list[str]:
        """The parts of a composite key, such as a tenant, are metadata too."""
        return [name for name in self._types if [name] != self._key]

    def _row(self, entry: Entry, vector: Sequence[float]) -> dict[str, Any]:
        rest = dict(entry.metadata)
        row = {name: rest.pop(name, None) for name in self.columns}
        key = self._whole_key(entry.id) or self._key_from(entry)
        for name, part in zip(self._key, key, strict=True):
            if row.get(name) is not None and _json.dumps(row[name]) != _json.dumps(part):
                raise InvalidInputError(
                    f"document {entry.id} has the metadata {name}={row[name]!r}, which is part of"
                    f" its key; expected {part!r}, or another id"
                )
            row[name] = part
        if self._has_metadata:
            row[METADATA] = _json.dumps(_json.for_type(rest, self._types[METADATA]))
        elif rest:
            raise InvalidInputError(
                f"{self.collection.name!r} has no columns for the metadata {list(rest)};"
                f" call add_columns({{{METADATA!r}: 'json'}})"
            )
        return {**row, **entry.own, self._text: entry.text, self._vector: vector}

    def _key_from(self, entry: Entry) -> list[Any]:
        """The key of a document with a plain id, whose metadata has the other parts."""
        is_integer = self._types[self._id].startswith("int") and entry.id.lstrip("-").isdecimal()
        parts = {**entry.metadata, self._id: int(entry.id) if is_integer else entry.id}
        if missing := [name for name in self._key if parts.get(name) is None]:
            raise InvalidInputError(
                f"document {entry.id!r} lacks the metadata {missing}, which the key needs;"
                f" add that, or give ids as JSON arrays of {self._key}"
            )
        return [parts[name] for name in self._key]

    def _id_of(self, row: Mapping[str, Any]) -> str:
        key = [row[name] for name in self._key]
        return str(key[0]) if len(key) == 1 else _json.dumps(key)

    def _entry(self, row: dict[str, Any]) -> Entry:
        stored = row[METADATA] if self._has_metadata and row.get(METADATA) is not None else {}
        metadata = stored if isinstance(stored, dict) else {METADATA: stored}
        metadata.update((name, row[name]) for name in self.columns if row.get(name) is not None)
        return Entry(
            self._id_of(row),
            row[self._text] or "",
            metadata,
            {name: row[name] for name in self._own},
        )


def _is_plain_number(value: object) -> bool:
    return isinstance(value, Real) and not isinstance(value, bool) and not _json.is_missing(value)


def _decimal(number: object) -> Decimal:
    """With the digits that JSON stores of it."""
    return Decimal(_json.dumps(number).strip('"'))


def _family(operand: Operand) -> str:
    """The types of one family take the same literals."""
    if operand.type.startswith(("int", "float", "decimal")):
        return "number"
    return "string" if operand.may_be_text and operand.type != "json" else operand.type
