"""Replacements and removals of whole documents as the tables that a node takes."""

from collections.abc import Iterator
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc

from vicinal import _changes, _layouts
from vicinal._changes import Ids
from vicinal._definition import Definition
from vicinal._frames import Data, FrameReader
from vicinal.errors import InvalidInputError

REPLACE, REMOVE = 6, 7
# A column that is not sent: the row of the caller's data that each row was made of.
ORIGIN = "\0origin"


def replacements(definition: Definition, chunks: Data) -> Iterator[pa.Table]:
    """One table, since any piece of the data may have another chunk of a document."""
    key = definition.of_documents().key
    tables = [each for each in FrameReader(definition.types).tables(chunks) if each.num_rows]
    if not tables:
        return
    for each in tables:
        _changes.check_columns(definition, each.column_names, definition.required)
    table = pa.concat_tables(tables, promote_options="permissive")
    _changes.warn_of_unembedded(definition, table)
    if repeated := table.num_rows - _changes.distinct(table.select(definition.key)):
        raise InvalidInputError(
            f"the key {definition.key} is repeated in {repeated:,} of the chunks;"
            " expected one version of each document, with each number once",
            "INVALID_RECORD",
        )
    documents = _groups(table, key)
    version = [name for name in table.column_names if name == definition.version_field]
    if version and len(_groups(table, [*key, *version])) > len(documents):
        raise InvalidInputError(
            f"chunks of one document differ in {version[0]!r}; expected one version for all",
            "INVALID_RECORD",
        )
    # A copy of its first chunk announces each document.
    rows, starts = documents.flatten().to_numpy(), documents.offsets.to_numpy()[:-1]
    origin = np.insert(rows, starts, rows[starts])
    operations = np.insert(np.zeros(len(rows), np.int8), starts, REPLACE)
    yield _with_operations(definition, table.take(origin), operations).append_column(
        ORIGIN, pa.array(origin)
    )


def removals(definition: Definition, ids: Ids, version: Any) -> Iterator[pa.Table]:
    table = _changes.keys(definition.of_documents(), ids)
    if version is not None:
        table = _changes.with_versions(definition, table, version)
    table = table.append_column(definition.key[-1], pa.array(np.zeros(table.num_rows, np.int32)))
    yield _with_operations(definition, table, np.full(table.num_rows, REMOVE, np.int8))


def starts(definition: Definition, table: pa.Table) -> np.ndarray[Any, Any] | None:
    """The rows at which a batch of replacements may begin; None for other changes."""
    operation = definition.control_column("_op")
    if operation not in table.column_names or table[operation][0].as_py() != REPLACE:
        return None
    return np.flatnonzero(table[operation].to_numpy() == REPLACE)


def _groups(table: pa.Table, names: list[str]) -> pa.ListArray:
    """The rows of each value of some columns, in the order in which the values first occur."""
    columns = {
        str(number): column.cast(_layouts.storage(column.type))
        for number, column in enumerate(table.select(names).columns)
    }
    numbered = pa.table({**columns, "row": np.arange(table.num_rows)})
    grouped = numbered.group_by(list(columns), use_threads=False).aggregate([("row", "list")])
    groups = grouped["row_list"].combine_chunks()
    return groups.take(pc.sort_indices(pc.list_element(groups, 0)))


def _with_operations(
    definition: Definition, table: pa.Table, operations: np.ndarray[Any, Any]
) -> pa.Table:
    table = table.append_column(definition.control_column("_op"), pa.array(operations))
    return _changes.without_fields(definition, table)
