"""The columns of a collection in Spark's types."""

import re
from collections.abc import Sequence

import pyarrow as pa
from pyspark.sql.pandas.types import from_arrow_type, is_variant, to_arrow_schema
from pyspark.sql.types import (
    ArrayType,
    DataType,
    FloatType,
    MapType,
    StringType,
    StructField,
    StructType,
)

from vicinal import _layouts
from vicinal._definition import spelled
from vicinal.errors import ConflictError, InvalidInputError

_COLLATION = re.compile(r" collate (\w+)$")


def declared_type(field: pa.Field) -> str:
    """The node's name for a type that Arrow does not tell, such as ``json``; otherwise empty."""
    return str((field.metadata or {}).get(b"vicinal.type", b"").decode())


def spark_type(field: pa.Field) -> DataType:
    """Everything is nullable, as in the jar's format."""
    kind = field.type
    if pa.types.is_map(kind):
        return MapType(spark_type(kind.key_field), spark_type(kind.item_field))
    if _layouts.is_list(kind):
        return ArrayType(spark_type(kind.value_field))
    if pa.types.is_struct(kind) and not is_variant(kind):
        return StructType([StructField(each.name, spark_type(each)) for each in kind])
    if pa.types.is_float16(kind):
        return FloatType()
    if collation := _COLLATION.search(declared_type(field)):
        return StringType(collation[1])
    return from_arrow_type(kind)


def spark_schema(stored: pa.Schema, names: Sequence[str]) -> StructType:
    """Some of a collection's columns, in the order of the names."""
    chosen = [spelled(name, stored.names) for name in names]
    for name in chosen:
        if name not in stored.names:
            raise InvalidInputError(
                f"Cannot read the column {name!r}; expected one of {stored.names}", "UNKNOWN_FIELD"
            )
        if chosen.count(name) > 1:
            raise InvalidInputError(f"The column {name!r} is listed twice; remove one of them")
    return StructType([StructField(name, spark_type(stored.field(name))) for name in chosen])


def require_columns(stored: pa.Schema, planned: StructType) -> None:
    """Refuses to convert: a cast by Arrow may mean something else than one by Spark."""
    for column in planned:
        found = spark_type(stored.field(column.name)) if column.name in stored.names else None
        if found != column.dataType:
            present = f"its type is {found.simpleString()}" if found else "there is no such column"
            raise ConflictError(
                f"Cannot read the column {column.name!r} as {column.dataType.simpleString()}:"
                f" {present}. Create the DataFrame again, without a schema of your own",
                "CONDITION_FAILED",
            )


class Conversion:
    """Gives the node's batches the Arrow types that Spark expects for the planned columns."""

    def __init__(self, planned: StructType) -> None:
        self._planned = planned
        self._checked: pa.Schema | None = None
        self.schema = to_arrow_schema(planned, timezone="UTC")

    def __call__(self, batch: pa.RecordBatch) -> pa.RecordBatch:
        if self._checked is None or not batch.schema.equals(self._checked, check_metadata=True):
            require_columns(batch.schema, self._planned)
            self._checked = batch.schema
        columns = [_converted(batch.column(each.name), each.type) for each in self.schema]
        return pa.RecordBatch.from_arrays(columns, schema=self.schema)


def _converted(array: pa.Array, kind: pa.DataType) -> pa.Array:
    """Arrow's own cast refuses a null variant, whose parts are declared as never null."""
    if array.type == kind:
        return array
    if pa.types.is_struct(kind):
        parts = list(map(_converted, array.flatten(), (each.type for each in kind)))
        return pa.StructArray.from_arrays(parts, fields=list(kind), mask=array.is_null())
    if pa.types.is_map(kind):
        entries = _converted(array.keys, kind.key_type), _converted(array.items, kind.item_type)
        return pa.MapArray.from_arrays(
            array.offsets.to_numpy(), *entries, kind, mask=array.is_null()
        )
    if pa.types.is_list(array.type):
        values = _converted(array.values, kind.value_type)
        return pa.ListArray.from_arrays(
            array.offsets.to_numpy(), values, kind, mask=array.is_null()
        )
    return array.cast(kind)
