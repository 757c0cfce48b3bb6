"""The rows that a read returns."""

import json
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

import pyarrow as pa

if TYPE_CHECKING:
    import pandas
    import polars


class Result:
    """An Arrow table. DuckDB, Polars and `Collection.upsert` take it as it is.

    Iterating gives each row as a dict, ``result[0]`` one row, and ``result["id"]`` an Arrow column.
    """

    def __init__(self, table: pa.Table) -> None:
        self._table = table

    @property
    def cursor(self) -> str | None:
        """Of a page, where the next one begins. None after the last."""
        return (self._table.schema.metadata or {}).get(b"vicinal.next", b"").decode() or None

    def to_arrow(self) -> pa.Table:
        """The table, without a copy. JSON is text."""
        return self._table

    def to_polars(self) -> "polars.DataFrame":
        """A Polars frame. JSON is text."""
        import polars

        return polars.DataFrame(self._table)

    def to_pandas(self) -> "pandas.DataFrame":
        """A pandas frame. JSON is parsed, and integers stay integers beside nulls."""
        import pandas

        columns = {}
        for field, column in zip(self._table.schema, self._table.columns, strict=True):
            if _needs_decoding(field) or _has_nested_integers(field):
                values = pandas.Series(_values(field, column), dtype=object)
            elif column.null_count and pa.types.is_integer(field.type):
                nullable = pandas.api.types.pandas_dtype(f"Int{field.type.bit_width}")
                values = column.to_pandas(types_mapper={field.type: nullable}.get)
            else:
                values = column.to_pandas()
            columns[field.name] = values
        return pandas.DataFrame(columns)

    def to_list(self) -> list[dict[str, Any]]:
        """A dict for each row. JSON is parsed."""
        names = self._table.column_names
        columns = map(_values, self._table.schema, self._table.columns)
        return [dict(zip(names, row, strict=True)) for row in zip(*columns, strict=True)]

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        return self._table.__arrow_c_stream__(requested_schema)

    def __len__(self) -> int:
        return len(self._table)

    def __iter__(self) -> Iterator[dict[str, Any]]:
        return iter(self.to_list())

    def __getitem__(self, item: str | int | slice) -> Any:
        if isinstance(item, str):
            return self._table[item]
        if isinstance(item, slice):
            return Result(self._table[item])
        return Result(self._table.slice(range(len(self))[item], 1)).to_list()[0]

    def __repr__(self) -> str:
        head = map(_printable, self._table.column_names)
        rows = [head, *(map(_cell, row.values()) for row in self[:10])]
        columns = [
            [cell.ljust(max(map(len, column))) for cell in column]
            for column in zip(*rows, strict=True)
        ]
        lines = ["  ".join(row).rstrip() for row in zip(*columns, strict=True)]
        return "\n".join([*lines, f"({len(self):,} {'row' if len(self) == 1 else 'rows'})"])


def _cell(value: object) -> str:
    text = f"{value:.6g}" if isinstance(value, float) else " ".join(str(value).split())
    return _printable(text if len(text) <= 40 else text[:39] + "…")


def _printable(text: str) -> str:
    """With escapes for the characters that a terminal would obey."""
    return "".join(each if each.isprintable() else repr(each)[1:-1] for each in text)


def _has(field: pa.Field, test: Callable[[pa.Field], bool]) -> bool:
    children = map(field.type.field, range(field.type.num_fields))
    return test(field) or any(_has(child, test) for child in children)


def _is_json(field: pa.Field) -> bool:
    return (field.metadata or {}).get(b"vicinal.type") == b"json"


def _needs_decoding(field: pa.Field) -> bool:
    return _has(field, lambda each: _is_json(each) or pa.types.is_map(each.type))


def _has_nested_integers(field: pa.Field) -> bool:
    """For pandas, pyarrow rounds these to floats if one of them is null."""
    return _has(field, lambda each: each is not field and pa.types.is_integer(each.type))


def _values(field: pa.Field, column: pa.ChunkedArray) -> list[Any]:
    values: list[Any] = column.to_pylist()
    return [_decoded(field, value) for value in values] if _needs_decoding(field) else values


def _decoded(field: pa.Field, value: Any) -> Any:
    """With JSON parsed, and with dicts for the maps whose keys have a hash."""
    kind = field.type
    if value is None:
        return None
    if pa.types.is_map(kind):
        pairs = [(key, _decoded(kind.item_field, item)) for key, item in value]
        return pairs if pa.types.is_nested(kind.key_type) else dict(pairs)
    if pa.types.is_struct(kind):
        return {child.name: _decoded(child, value[child.name]) for child in kind}
    if pa.types.is_list(kind):
        return [_decoded(kind.value_field, element) for element in value]
    return _parsed(value) if _is_json(field) else value


def _parsed(text: str) -> Any:
    """Flight stores malformed JSON too. As in REST, it is returned as a string."""
    try:
        return json.loads(text)
    except ValueError:
        return text
