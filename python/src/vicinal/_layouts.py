"""Rewrites Arrow's views and encodings as plain arrays, and cuts tables into batches.

A slice of a view or of a dictionary refers to all values of its parent, and each message would
carry them all.
"""

from collections.abc import Iterator
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc

_LIST_VIEWS = (pa.ListViewType, pa.LargeListViewType)
_LISTS = (pa.ListType, pa.LargeListType, pa.FixedSizeListType, *_LIST_VIEWS)


def is_list(kind: pa.DataType) -> bool:
    return isinstance(kind, _LISTS) and not pa.types.is_map(kind)


def storage(kind: pa.DataType) -> pa.DataType:
    return kind.storage_type if isinstance(kind, pa.BaseExtensionType) else kind


def plain(table: pa.Table) -> pa.Table:
    for index, field in enumerate(table.schema):
        if _is_shared(field.type):
            chunks = table.column(index).chunks or [pa.nulls(0, field.type)]
            column = pa.chunked_array([_plain(chunk) for chunk in chunks])
            table = table.set_column(index, field.with_type(column.type), column)
    return table


def batches(table: pa.Table, max_rows: int, max_bytes: int) -> Iterator[pa.RecordBatch]:
    """Only a batch that spans chunks is copied, and only a single row can exceed the size."""
    for start in range(0, table.num_rows, max_rows):
        part = table.slice(start, max_rows)
        if part.num_rows > 1 and part.nbytes > max_bytes:
            yield from batches(part, (part.num_rows + 1) // 2, max_bytes)
        else:
            yield from part.combine_chunks().to_batches()


def batches_at(
    table: pa.Table, starts: np.ndarray[Any, Any], max_rows: int, max_bytes: int
) -> Iterator[pa.RecordBatch]:
    """As `batches`, where each begins at one of some rows, of which the first is 0."""
    if len(starts) == 1 or (table.num_rows <= max_rows and table.nbytes <= max_bytes):
        yield from table.combine_chunks().to_batches()
        return
    left, right = np.array_split(starts, 2)
    yield from batches_at(table.slice(0, right[0]), left, max_rows, max_bytes)
    yield from batches_at(table.slice(right[0]), right - right[0], max_rows, max_bytes)


def _is_shared(kind: pa.DataType) -> bool:
    return (
        isinstance(kind, (pa.DictionaryType, pa.RunEndEncodedType, *_LIST_VIEWS))
        or pa.types.is_string_view(storage(kind))
        or pa.types.is_binary_view(storage(kind))
        or any(_is_shared(kind.field(index).type) for index in range(kind.num_fields))
    )


def _plain(array: pa.Array) -> pa.Array:
    kind = array.type
    if not _is_shared(kind):
        return array
    if isinstance(kind, pa.JsonType):
        return pa.json_(pa.large_string()).wrap_array(_plain(array.storage))
    if isinstance(kind, pa.BaseExtensionType):
        return _plain(array.storage)
    if pa.types.is_dictionary(kind):
        return _plain(array.dictionary).take(array.indices)
    if pa.types.is_run_end_encoded(kind):
        return _plain(pc.run_end_decode(array))
    if pa.types.is_struct(kind):
        fields = [_plain(field) for field in array.flatten()]
        return pa.StructArray.from_arrays(fields, kind.names, mask=array.is_null())
    if pa.types.is_map(kind):
        keys, items = _plain(array.keys), _plain(array.items)
        return pa.MapArray.from_arrays(array.offsets.to_numpy(), keys, items, mask=array.is_null())
    if is_list(kind):
        offsets = np.append(0, np.cumsum(array.value_lengths().fill_null(0).to_numpy()))
        return pa.LargeListArray.from_arrays(offsets, _plain(array.flatten()), mask=array.is_null())
    return array.cast(pa.large_string() if pa.types.is_string_view(kind) else pa.large_binary())
