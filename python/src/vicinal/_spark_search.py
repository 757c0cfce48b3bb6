"""Joins a DataFrame with its nearest records, by a batch search in each task."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
from pyspark.sql.types import ArrayType, DoubleType, FloatType, StringType, StructField, StructType

from vicinal._collection import Collection
from vicinal._definition import SPARSE, VECTOR, Definition, spelled
from vicinal._search import Rerank, SearchOptions
from vicinal._spark_options import Location
from vicinal._spark_types import Conversion, spark_schema
from vicinal.errors import ConflictError, InvalidInputError

if TYPE_CHECKING:
    from pyspark.sql import DataFrame

# The columns of a batch search. Their names give way to those of the collection.
_QUERY, _DISTANCE = 0, 2


@dataclass(frozen=True)
class Targets:
    """The vector column that is searched, and the columns that are returned."""

    location: Location
    field: str
    dimension: int
    metric: str
    key: list[str]
    schema: StructType

    @staticmethod
    def load(location: Location, field: str | None, columns: Sequence[str] | None) -> "Targets":
        with location.open() as collection:
            definition, stored = collection._definition(), collection.schema
        field = spelled(field or definition.only_vector("pass target_vector="), definition.vectors)
        if field not in definition.vectors:
            raise InvalidInputError(
                f"Cannot search the column {field!r}; expected one of {list(definition.vectors)}",
                "UNKNOWN_FIELD",
            )
        if columns is None:
            columns = [
                name for name in stored.names if definition.types.get(name) not in (VECTOR, SPARSE)
            ]
        schema = spark_schema(stored, columns)
        return Targets(location, field, *_space(definition, field), definition.key, schema)

    def require_same_space(self, collection: Collection) -> None:
        definition = collection._definition()
        planned = self.dimension, self.metric
        if self.field not in definition.vectors or _space(definition, self.field) != planned:
            raise ConflictError(
                f"Cannot search {collection.name!r}: it no longer has a column {self.field!r} of"
                f" {self.dimension} dimensions with the metric {self.metric}. Call search() again",
                "CONDITION_FAILED",
            )


@dataclass(frozen=True)
class Join:
    """What each task does. Its input ends with the query vectors, and then any texts."""

    targets: Targets
    k: int
    options: SearchOptions
    left_outer: bool
    query_text: str | None

    def plan(
        self,
        queries: "DataFrame",
        vector: str,
        kept: Sequence[str] | None,
        prefix: str,
        distance: str,
    ) -> "DataFrame":
        fields = queries.schema.fields
        searched = _position(vector, fields)
        kind = fields[searched].dataType
        if not (isinstance(kind, ArrayType) and kind.elementType in (FloatType(), DoubleType())):
            raise InvalidInputError(
                f"Cannot search by the column {vector!r} of type {kind.simpleString()}; cast it to"
                " ARRAY<FLOAT>, or convert MLlib's vectors with vector_to_array"
            )
        others = [each for each in range(len(fields)) if each != searched]
        positions = others if kept is None else [_position(name, fields) for name in kept]
        result = [
            *(fields[each] for each in positions),
            *(StructField(prefix + each.name, each.dataType) for each in self.targets.schema),
            StructField(distance, FloatType()),
        ]
        _require_distinct_names(result)
        texts = self._text_positions(fields)
        self._try_options()
        # Columns go by position, since mapInArrow would take a dot in a name for a path.
        numbered = queries.toDF(*(f"c{each}" for each in range(len(fields))))
        inputs = [numbered[f"c{each}"] for each in [*positions, searched, *texts]]
        chosen = numbered.select(*(each.alias(f"i{n}") for n, each in enumerate(inputs)))
        names = [each.name for each in result]
        return chosen.mapInArrow(lambda batches: self._run(batches, names), StructType(result))

    def _text_positions(self, fields: list[StructField]) -> list[int]:
        if self.query_text is None:
            return []
        rerank = self.options.get("rerank")
        if not isinstance(rerank, Rerank) or rerank.query is not None:
            raise InvalidInputError(
                f"Cannot use query_text={self.query_text!r}; pass a Rerank without a query too"
            )
        position = _position(self.query_text, fields)
        if not isinstance(kind := fields[position].dataType, StringType):
            raise InvalidInputError(
                f"Cannot rerank by the column {self.query_text!r} of type {kind.simpleString()};"
                " cast it to STRING"
            )
        return [position]

    def _try_options(self) -> None:
        """Searches once, so that the node refuses a wrong filter before any task runs."""
        query = np.ones(self.targets.dimension, np.float32)
        texts = None if self.query_text is None else ["a"]
        with self.targets.location.open() as collection:
            collection.search(query, self.k, **self._search_options(texts))

    def _search_options(self, texts: list[str] | None) -> SearchOptions:
        columns = [name for name in self.targets.schema.names if name not in self.targets.key]
        options: SearchOptions = {**self.options, "field": self.targets.field, "columns": columns}
        if texts is not None and (rerank := options.get("rerank")):
            options["rerank"] = replace(rerank, query=texts)
        return options

    def _run(self, batches: Iterable[pa.RecordBatch], names: list[str]) -> Iterator[pa.RecordBatch]:
        conversion = Conversion(self.targets.schema)
        with self.targets.location.open() as collection:
            for batch in batches:
                self.targets.require_same_space(collection)
                for columns in self._join(collection, batch, conversion):
                    yield pa.RecordBatch.from_arrays(columns, names)

    def _join(
        self, collection: Collection, batch: pa.RecordBatch, conversion: Conversion
    ) -> Iterator[list[pa.Array]]:
        kept = batch.columns
        texts = None if self.query_text is None else kept.pop().to_pylist()
        rows, matrix = _searchable(kept.pop(), self.targets)
        if texts is not None:
            has_text = np.array([bool(texts[row] and texts[row].strip()) for row in rows], bool)
            rows, matrix = rows[has_text], matrix[has_text]
            texts = [texts[row] for row in rows]
        is_alone = np.ones(batch.num_rows, bool)
        for result in collection.search_batches(matrix, self.k, **self._search_options(texts)):
            for found in result.to_arrow().to_batches():
                sources = rows[found.column(_QUERY).to_numpy()]
                is_alone[sources] = False
                left = [column.take(sources) for column in kept]
                yield [*left, *conversion(found).columns, found.column(_DISTANCE)]
        if self.left_outer and (count := int(is_alone.sum())):
            nulls = [pa.nulls(count, kind) for kind in [*conversion.schema.types, pa.float32()]]
            yield [*(column.filter(is_alone) for column in kept), *nulls]


def _space(definition: Definition, field: str) -> tuple[int, str]:
    return definition.vectors[field]["dimension"], definition.vectors[field]["metric"]


def _position(name: str, fields: list[StructField]) -> int:
    names = [each.name for each in fields]
    if names.count(spelled(name, names)) != 1:
        raise InvalidInputError(
            f"Cannot find exactly one column {name!r} among the queries' columns {names}",
            "UNKNOWN_FIELD",
        )
    return names.index(spelled(name, names))


def _require_distinct_names(fields: list[StructField]) -> None:
    counts = Counter(each.name.lower() for each in fields)
    if repeated := [name for name, count in counts.items() if count > 1]:
        raise InvalidInputError(
            f"Cannot join: the result would have the columns {repeated} twice. Rename those of the"
            " queries, or pass prefix= for those of the collection, or distance="
        )


def _searchable(
    vectors: pa.Array, targets: Targets
) -> tuple[np.ndarray[Any, Any], np.ndarray[Any, Any]]:
    """The numbers of the rows that can have neighbors, and their vectors, by the jar's rules."""
    lengths = vectors.value_lengths().fill_null(0).to_numpy()
    is_whole = lengths > 0
    values = vectors.flatten()
    if values.null_count:
        owners = np.repeat(np.arange(len(vectors)), lengths)
        is_whole[owners[pc.is_null(values).to_numpy(zero_copy_only=False)]] = False
    rows = np.flatnonzero(is_whole)
    if len(wrong := lengths[rows][lengths[rows] != targets.dimension]):
        raise InvalidInputError(
            f"Cannot search by a vector of {wrong[0]} dimensions; the column {targets.field!r}"
            f" has {targets.dimension}"
        )
    if len(rows) < len(vectors):
        values = vectors.take(rows).flatten()
    matrix = values.cast(pa.float32()).to_numpy().reshape(len(rows), targets.dimension)
    if not np.isfinite(matrix).all():
        raise InvalidInputError(
            "Cannot search by a vector with NaN or infinity; filter out such queries, or make"
            " their vectors null"
        )
    if targets.metric == "cosine" and not (has_direction := matrix.any(axis=1)).all():
        return rows[has_direction], matrix[has_direction]
    return rows, matrix
