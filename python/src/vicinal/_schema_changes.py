"""Changes of columns, as the documents that a node takes."""

import uuid
from collections.abc import Iterable, Mapping
from typing import Any, TypeAlias

import pyarrow as pa

from vicinal._definition import SPARSE, Definition
from vicinal._inference import Vector, type_names, vector_document
from vicinal.errors import InvalidInputError

Column: TypeAlias = str | tuple[str, ...]
"""The name of a column, or the path to a field of a struct, such as ``("author", "name")``."""

Change: TypeAlias = dict[str, Any]


def additions(types: Mapping[Any, str | pa.DataType | Vector]) -> list[Change]:
    return [
        {"op": "add", "path": _path(column), **_declared(column, kind)}
        for column, kind in types.items()
    ]


def are_attributes(added: list[Change]) -> bool:
    """Whether the action ``add-attributes``, which can be repeated, says the same."""
    return all(len(each["path"]) == 1 and each.get("type", SPARSE) != SPARSE for each in added)


def of_each(op: str, columns: str | Iterable[Column]) -> list[Change]:
    if isinstance(columns, tuple):
        raise InvalidInputError(
            f"{columns!r} could be a path or several columns;"
            f" pass [{columns!r}] or {list(columns)!r}"
        )
    listed = [columns] if isinstance(columns, str) else columns
    return [{"op": op, "path": _path(each)} for each in listed]


def renames(names: Mapping[Any, str]) -> list[Change]:
    """All at once: every path has the old names, and columns can swap theirs."""
    wanted = {tuple(_path(column)): name for column, name in names.items()}
    changes = []
    for depth in sorted({len(path) for path in wanted}, reverse=True):
        level = {path: name for path, name in wanted.items() if len(path) == depth}
        in_use = {(*path[:-1], path[-1].lower()) for path in level}
        waiting = []
        for path, name in level.items():
            if (*path[:-1], str(name).lower()) in in_use:
                interim = f"renamed_{uuid.uuid4().hex}"
                changes.append({"op": "rename", "path": path, "name": interim})
                waiting.append({"op": "rename", "path": (*path[:-1], interim), "name": name})
            else:
                changes.append({"op": "rename", "path": path, "name": name})
        changes += waiting
    return changes


def widenings(definition: Definition, types: Mapping[Any, str | pa.DataType]) -> list[Change]:
    return [
        {
            "op": "widen-vector" if _path(column)[0] in definition.vectors else "widen",
            "path": _path(column),
            "type": _type_name(column, kind),
        }
        for column, kind in types.items()
    ]


def properties(values: Mapping[str, str | None]) -> list[Change]:
    for name, value in values.items():
        if not isinstance(name, str) or not isinstance(value, str | None):
            raise InvalidInputError(
                f"Cannot set the property {name!r} to {value!r}; pass strings, or None to remove it"
            )
    return [
        {"op": "set-property", "name": name, **({} if value is None else {"value": value})}
        for name, value in values.items()
    ]


def without_text_index(column: str) -> list[Change]:
    settings = ("analyzer", "k1", "b", "statistics")
    return properties({f"text.{column}.{setting}": None for setting in settings})


def _declared(column: Column, kind: str | pa.DataType | Vector) -> Change:
    if not isinstance(kind, Vector):
        return {"type": _type_name(column, kind)}
    if kind.dimension is None:
        raise InvalidInputError(
            f"Cannot add the vector column {column!r} without a dimension; pass Vector(384)"
        )
    return {"vector": vector_document(kind)}


def _type_name(column: Column, kind: str | pa.DataType) -> str:
    [name] = type_names({".".join(_path(column)): kind}).values()
    return name


def _path(column: Column) -> list[str]:
    path = list(column) if isinstance(column, tuple) else [column]
    if not path or not all(isinstance(each, str) for each in path):
        raise InvalidInputError(
            f"Cannot change column {column!r}; pass a name, or a tuple such as ('author', 'name')"
        )
    return path
