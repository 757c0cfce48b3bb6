"""The definition of a collection that holds a table."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal, TypeAlias, cast

import pyarrow as pa
import pyarrow.compute as pc

from vicinal import _json, _layouts
from vicinal._definition import SPARSE, VECTOR, spelled
from vicinal._sql import quoted
from vicinal.errors import InvalidInputError

Metric: TypeAlias = Literal["cosine", "euclidean", "dot", "manhattan"]

_USUAL_NAMES = ("vector", "vectors", "embedding", "embeddings")
_SCALARS = {
    pa.null().id: "string",
    pa.bool_().id: "boolean",
    pa.int8().id: "int8",
    pa.int16().id: "int16",
    pa.int32().id: "int32",
    pa.int64().id: "int64",
    pa.uint8().id: "int16",
    pa.uint16().id: "int32",
    pa.uint32().id: "int64",
    pa.uint64().id: "decimal(20,0)",
    pa.float16().id: "float32",
    pa.float32().id: "float32",
    pa.float64().id: "float64",
    pa.string().id: "string",
    pa.large_string().id: "string",
    pa.binary().id: "binary",
    pa.binary(1).id: "binary",
    pa.large_binary().id: "binary",
    pa.date32().id: "date",
    pa.date64().id: "date",
    pa.time32("s").id: "time",
    pa.time64("us").id: "time",
}
_EXTENSIONS = {"arrow.json": "json", "arrow.uuid": "uuid", "arrow.parquet.variant": "variant"}


@dataclass(frozen=True)
class Vector:
    """A vector column of a new collection. What is None comes from the data, or is the default."""

    dimension: int | None = None
    metric: Metric | None = None
    nullable: bool | None = None
    m: int | None = None
    ef_construction: int | None = None
    ef_search: int | None = None
    recall_target: float | None = None
    quantization: str | None = None
    storage: str | None = None
    index: str | None = None
    precision: str | None = None


Vectors: TypeAlias = str | Sequence[str] | Mapping[str, int | Vector]


class Declaration:
    """What the caller says of a new collection's columns. The data says the rest."""

    def __init__(
        self,
        key: str | Sequence[str],
        vectors: Vectors,
        metric: Metric | None,
        types: Mapping[str, str | pa.DataType],
    ) -> None:
        self.key = names(key)
        if not isinstance(vectors, Mapping):
            vectors = dict.fromkeys(names(vectors), Vector())
        self.vectors = {
            name: each if isinstance(each, Vector) else Vector(each)
            for name, each in vectors.items()
        }
        self.metric = metric
        self.types = {**dict.fromkeys(self.vectors, VECTOR), **type_names(types)}

    def add_vector(self, name: str, field: Vector) -> None:
        self.vectors[name] = field
        self.types[name] = VECTOR

    def complete(self, table: pa.Table) -> dict[str, Any]:
        """The keys of a definition that describe the columns."""
        vectors = self.vectors or dict.fromkeys(self._find_vectors(table), Vector())
        declared = {**self.types, **dict.fromkeys(vectors, VECTOR)}
        types = {each.name: declared.get(each.name) or _type(each) for each in table.schema}
        types.update(declared)
        key = [spelled(name, types) for name in self.key]
        if table.num_columns and not set(key) <= set(table.column_names):
            raise InvalidInputError(
                f"no key column {key} among {table.column_names}; name the key with key=, or"
                " number the rows, in pandas with reset_index(names='id')"
            )
        types = {**{name: "int64" for name in key if name not in types}, **types}
        for name in key:
            if types[name] in ("float32", "float64"):
                raise InvalidInputError(
                    f"the key column {name!r} is of type {types[name]}, which no key can have;"
                    f" name another with key=, or cast it, as with types={{{name!r}: 'int64'}}"
                )
        return {
            "primaryKey": key,
            "columns": list(types),
            "vectors": {name: self._field(name, each, table) for name, each in vectors.items()},
            "sparse": {name: {} for name, each in types.items() if each == SPARSE},
            "attributes": {
                name: each for name, each in types.items() if each not in (VECTOR, SPARSE)
            },
        }

    def _find_vectors(self, table: pa.Table) -> list[str]:
        lists = {
            field.name: kind.value_type
            for field in table.schema
            if _layouts.is_list(kind := _layouts.storage(field.type))
            and field.name not in self.types
        }
        if marked := [name for name in lists if _metadata(table.field(name), "metric")]:
            return marked
        floats = [name for name, element in lists.items() if pa.types.is_floating(element)]
        integers = [name for name, element in lists.items() if pa.types.is_integer(element)]
        undeclared = (name for name in table.column_names if name not in self.types)
        usual = [name for name in undeclared if name.lower() in _USUAL_NAMES]
        # Where "embedding" is text, as from CSV, no other column may pass for the vectors.
        found = [name for name in usual if name in lists] or usual or floats or integers
        if not found:
            raise InvalidInputError(
                f"none of the columns {table.column_names} has lists of numbers; add one, or"
                " declare it, as in vectors={'embedding': 384}"
            )
        if len(found) > 1:
            raise InvalidInputError(
                f"the columns {found} could all be vectors; name those to search with vectors="
            )
        return found

    def _field(self, name: str, declared: Vector, table: pa.Table) -> dict[str, Any]:
        present = name in table.column_names
        dimension = declared.dimension
        if dimension is None and present:
            dimension = _dimension(table[name])
        if dimension is None and present and table[name].null_count < table.num_rows:
            raise InvalidInputError(
                f"column {name!r} holds values of type {table[name].type}; expected lists of"
                f" numbers. For JSON text, give the dimension, as in vectors={{{name!r}: 384}}"
            )
        if dimension is None:
            raise InvalidInputError(
                f"no vector in a column {name!r} of {table.column_names} tells the dimension;"
                f" correct the name, or declare it, as in vectors={{{name!r}: 384}}"
            )
        marked = _metadata(table.field(name), "metric").lower() if present else None
        has_nulls = present and table[name].null_count > 0
        return vector_document(
            replace(
                declared,
                dimension=dimension,
                metric=declared.metric or self.metric or cast("Metric | None", marked),
                nullable=has_nulls if declared.nullable is None else declared.nullable,
            )
        )


def vector_document(declared: Vector) -> dict[str, Any]:
    hnsw = {
        "m": declared.m,
        "efConstruction": declared.ef_construction,
        "efSearch": declared.ef_search,
    }
    return _json.request(
        {
            "dimension": declared.dimension,
            "metric": declared.metric or "cosine",
            "nullable": declared.nullable,
            "hnsw": _json.request(hnsw),
            "recallTarget": declared.recall_target,
            "quantization": declared.quantization,
            "storage": declared.storage,
            "index": declared.index,
            "precision": declared.precision,
        }
    )


def names(one_or_more: str | Iterable[str]) -> list[str]:
    return [one_or_more] if isinstance(one_or_more, str) else list(one_or_more)


def type_names(types: Mapping[str, str | pa.DataType]) -> dict[str, str]:
    for name, each in types.items():
        if not isinstance(each, str | pa.DataType):
            raise InvalidInputError(
                f"type {each!r} of column {name!r}; expected a name such as 'int64', 'string'"
                " or 'json', or an Arrow type"
            )
    return {
        name: each if isinstance(each, str) else _type(pa.field(name, each))
        for name, each in types.items()
    }


def type_at(field: pa.Field, path: Sequence[str]) -> str:
    """The type of the values at a path into a column; empty if there can be none."""
    if not path or _type(field) == "json":
        return _type(field)
    if pa.types.is_map(field.type):
        return type_at(field.type.item_field, path[1:])
    if pa.types.is_struct(field.type) and path[0] in field.type.names:
        return type_at(field.type.field(path[0]), path[1:])
    return ""


def _dimension(column: pa.ChunkedArray) -> int | None:
    kind = _layouts.storage(column.type)
    if pa.types.is_fixed_size_list(kind):
        return int(kind.list_size)
    # The most frequent length, so that an error names the odd row, even if that is the first.
    lengths = pc.mode(pc.list_value_length(column.cast(kind))) if _layouts.is_list(kind) else []
    return int(lengths[0]["mode"].as_py()) if len(lengths) else None


def _metadata(field: pa.Field, key: str) -> str:
    """What the node says of a column that was read from a collection."""
    return str((field.metadata or {}).get(f"vicinal.{key}".encode(), b"").decode())


def _type(field: pa.Field) -> str:
    kind = field.type

    def inner(child: pa.Field) -> str:
        return _type(child.with_name(f"{field.name}.{child.name}"))

    if declared := _metadata(field, "type"):
        return declared
    if kind.id in _SCALARS:
        return _SCALARS[kind.id]
    if isinstance(kind, pa.BaseExtensionType) and not kind.extension_name.startswith("pandas."):
        return _EXTENSIONS.get(kind.extension_name) or _type(field.with_type(kind.storage_type))
    if pa.types.is_timestamp(kind):
        return "timestamp" if kind.tz else "timestamp_ntz"
    if pa.types.is_decimal(kind):
        return f"decimal({max(kind.precision, kind.scale)},{kind.scale})"
    if pa.types.is_map(kind):
        return f"map<{inner(kind.key_field)}, {inner(kind.item_field)}>"
    if _layouts.is_list(kind):
        return f"list<{inner(kind.value_field)}{' nullable' if kind.value_field.nullable else ''}>"
    if pa.types.is_struct(kind):
        members = ", ".join(f"{quoted(child.name)}: {inner(child)}" for child in kind)
        return SPARSE if _metadata(field, "metric") else f"struct<{members}>"
    raise InvalidInputError(
        f"column {field.name!r} is of type {kind}, which no attribute has;"
        " convert it to a number or a string"
    )
