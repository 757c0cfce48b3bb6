"""Upserts, patches, merges and deletes as the tables that a node takes."""

import difflib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, TypeAlias

import pyarrow as pa
import pyarrow.compute as pc

from vicinal import _frames, _layouts
from vicinal._columns import is_scalar
from vicinal._definition import Definition, spelled
from vicinal._frames import Data, FrameReader, Record
from vicinal._warnings import warn
from vicinal.errors import DuplicateKeyWarning, InvalidInputError

Ids: TypeAlias = Any
"""A list, array or Series of keys, or a frame or dicts with them. A composite key is a tuple."""

_DELETE = 1
_PATCH = 2
_MERGE = 4
_VERSIONED_DELETE = 5


def upserts(definition: Definition, data: Data, ids: Ids) -> Iterator[pa.Table]:
    if ids is not None:
        if _frames.is_frame(data) or isinstance(ids, set | frozenset):
            raise InvalidInputError("expected ids= as a list beside a matrix, or a key column")
        vector = definition.only_vector("pass a dict of columns in place of the matrix")
        key = keys(definition, ids)
        data = {**{name: key[name] for name in definition.key}, vector: data}
    elif _frames.is_matrix(data):
        raise InvalidInputError("a matrix without keys; pass one for each row as ids=")
    for table in FrameReader(definition.types).tables(data):
        rows = definition.of_rows(table.column_names)
        warn_of_unembedded(rows, table)
        yield checked(rows, table)


def checked(definition: Definition, table: pa.Table) -> pa.Table:
    check_columns(definition, table.column_names, definition.required)
    if table.num_rows > 1 and not definition.version_field:
        warn_of_duplicates(definition, table.num_rows - distinct(table.select(definition.key)))
    return table


def patches(definition: Definition, data: Data) -> Iterator[pa.Table]:
    return _partial(definition, data, _PATCH)


def merges(definition: Definition, data: Data) -> Iterator[pa.Table]:
    return _partial(definition, data, _MERGE)


def _partial(definition: Definition, data: Data, operation: int) -> Iterator[pa.Table]:
    fields = definition.control_column("_fields")

    def changed(names: Iterable[str]) -> list[str]:
        known = (spelled(name, definition.types) for name in names)
        return [name for name in known if name not in definition.key]

    def with_fields(record: Record) -> Record:
        """A key that only other records have must not clear this one's value."""
        return {**record, fields: changed(record)}

    for table in FrameReader(definition.types, with_fields).tables(data):
        names = [name for name in table.column_names if name != fields]
        rows = definition.of_rows(names)
        check_columns(rows, names, rows.key)
        _warn_of_sources(rows, table.drop_columns([each for each in rows.key if each in names]))
        if fields not in table.column_names:
            table = table.append_column(fields, pa.repeat(changed(names), table.num_rows))
        yield _with_operation(definition, table, operation)


def deletes(definition: Definition, ids: Ids, version: Any) -> Iterator[pa.Table]:
    if isinstance(ids, str):
        raise InvalidInputError(
            f"{ids!r} could be a key or a filter; pass [{ids!r}] or filter={ids!r}"
        )
    try:
        table = keys(definition, ids)
    except InvalidInputError as error:
        if "chunking.text" in definition.properties:
            error.args = (f"{error}. To delete whole documents, call delete_documents()",)
        raise
    if version is None:
        yield _with_operation(definition, table, _DELETE)
    else:
        table = without_fields(definition, with_versions(definition, table, version))
        yield _with_operation(definition, table, _VERSIONED_DELETE)


def with_versions(definition: Definition, table: pa.Table, version: Any) -> pa.Table:
    name = definition.version_field
    if name is None:
        raise InvalidInputError("version= for a collection without a version_field; leave it out")
    values = [version] * table.num_rows if is_scalar(version) else version
    versions = pa.concat_tables(FrameReader(definition.types).tables({name: values}))
    if versions.num_rows != table.num_rows:
        raise InvalidInputError(
            f"{versions.num_rows} versions for {table.num_rows} keys; pass one, or one for each"
        )
    return table.append_column(name, versions[name])


def without_fields(definition: Definition, table: pa.Table) -> pa.Table:
    """Operations beyond upserts and deletes need the column, even if it is null."""
    no_fields = pa.nulls(table.num_rows, pa.list_(pa.string()))
    return table.append_column(definition.control_column("_fields"), no_fields)


def keys(definition: Definition, ids: Ids) -> pa.Table:
    key = definition.key
    if not (_frames.is_frame(ids) or isinstance(ids, Mapping)):
        ids = list(ids) if isinstance(ids, Iterator) else ids
        if not (isinstance(ids, list) and ids and isinstance(ids[0], Mapping)):
            ids = _key_columns(key, ids)
    tables = []
    for table in FrameReader(definition.types, only=key).tables(ids):
        check_columns(definition, table.column_names, key)
        tables.append(table.select(key))
    return pa.concat_tables(tables)


def check_columns(definition: Definition, names: list[str], required: list[str]) -> None:
    """Names all that is wrong with the columns, before any row is sent."""
    unknown = [name for name in names if name not in definition.types]
    unused = [name for name in definition.types if name not in names]
    missing = dict.fromkeys(name for name in required if name not in names)
    faults = [f"missing column {name!r}" for name in missing]
    for name in unknown:
        hints = (f" (did you mean {each!r}?)" for each in difflib.get_close_matches(name, unused))
        faults.append(f"unknown column {name!r}{next(hints, '')}")
    if faults:
        remedy = ". Rename or drop the others, or call add_columns()" if unknown else ""
        if set(required) - set(names) - set(definition.key):
            remedy += ". To change only some columns, call patch()"
        raise InvalidInputError(
            f"{', '.join(faults)}; the collection has {list(definition.types)}{remedy}",
            "UNKNOWN_FIELD" if unknown else "INVALID_RECORD",
        )


def warn_of_duplicates(definition: Definition, rows: int) -> None:
    if rows:
        warn(
            f"the key {definition.key} is repeated in {rows:,} of the rows;"
            " only the last row of each key is kept",
            DuplicateKeyWarning,
        )


def warn_of_unembedded(definition: Definition, table: pa.Table) -> None:
    """Records and chunks that bring their text are embedded only if the caller or schema asks."""
    _warn_of_sources(definition, table)
    columns = table.column_names
    text = definition.properties.get("chunking.text")
    if text not in columns or "documents" in definition.text_keys:
        return
    vector = definition.chunk_vector()
    if vector not in (*columns, *definition.sources, *definition.text_keys.get("embed", ())):
        warn(
            f"the chunks have no {vector!r}, so no search by vector will find them;"
            f" pass embed={{{vector!r}: {text!r}}}, or write whole documents"
        )


def _warn_of_sources(definition: Definition, table: pa.Table) -> None:
    """Of rows that bring no vector beside the text of a lenient source that has lapsed."""
    for vector in definition.vectors:
        text = definition.properties.get(f"vicinal.embedding.{vector}.source")
        is_embedded = vector in definition.text_keys.get("embed", ()) or (
            "chunking.text" in definition.properties and vector == definition.chunk_vector()
        )
        if is_embedded or vector in definition.sources or text not in table.column_names:
            continue
        texts = table[text]
        if vector in table.column_names:
            texts = texts.filter(table[vector].is_null())
        if any(each and str(each).strip() for each in texts.to_pylist()):
            warn(
                f"rows have a {text!r} and no {vector!r}, so no search by vector will find them by"
                f" that text; pass embed={{{vector!r}: {text!r}}}"
            )


def distinct(key: pa.Table) -> int:
    if any(pa.types.is_nested(each.type) or each.null_count for each in key.columns):
        return int(key.num_rows)  # These are no keys, as the node will say.
    columns = [each.cast(_layouts.storage(each.type)) for each in key.columns]
    if len(columns) == 1:
        return len(pc.unique(columns[0]))
    numbers = [str(number) for number in range(len(columns))]
    return len(pa.table(columns, names=numbers).group_by(numbers).aggregate([]))


def _key_columns(key: list[str], ids: Any) -> dict[str, Any]:
    if len(key) == 1:
        return {key[0]: [ids] if is_scalar(ids) else ids}
    is_one = is_scalar(ids) or (isinstance(ids, tuple) and any(map(is_scalar, ids)))
    rows = [ids] if is_one else list(ids)
    for row in rows:
        if is_scalar(row) or len(row) != len(key):
            raise InvalidInputError(f"key {row!r}; expected a tuple of the values of {key}")
    return {name: [row[index] for row in rows] for index, name in enumerate(key)}


def _with_operation(definition: Definition, table: pa.Table, operation: int) -> pa.Table:
    column = pa.repeat(pa.scalar(operation, pa.int8()), table.num_rows)
    return table.append_column(definition.control_column("_op"), column)
