"""Spark's filters as SQL of the node. A filter without an exact equal stays in Spark."""

import datetime as dt
import math
from decimal import Decimal
from typing import Any

import pyarrow as pa
from pyspark.sql import datasource as spark
from pyspark.sql.pandas.types import is_variant

from vicinal._conditions import containing
from vicinal._spark_types import declared_type
from vicinal._sql import literal, quoted

_COMPARISONS: dict[type, str] = {
    spark.EqualTo: "=",
    spark.GreaterThan: ">",
    spark.GreaterThanOrEqual: ">=",
    spark.LessThan: "<",
    spark.LessThanOrEqual: "<=",
}
# The part of the pattern '%text%' that each of these needs.
_PATTERNS: dict[type, slice] = {
    spark.StringStartsWith: slice(1, None),
    spark.StringEndsWith: slice(-1),
    spark.StringContains: slice(None),
}
# The node takes 1,024 UTF-16 units, and a character may need two.
_LONGEST_PATTERN = 512
# PySpark rounds a longer literal before a data source sees it.
_EXACT_DIGITS = 28
# Spark passes a literal through the Julian calendar and old zone rules, which can move it.
_FIRST_EXACT_YEAR = 1901


def translate(filter: Any, stored: pa.Schema) -> str | None:
    """SQL that is true, false and null for the same records as the filter, if there is any."""
    if isinstance(filter, spark.Not):
        operand = translate(filter.child, stored)
        return operand and f"NOT ({operand})"
    kind = _comparable_type(getattr(filter, "attribute", ()), stored)
    if kind is None:
        return None
    column = ".".join(map(quoted, filter.attribute))
    if isinstance(filter, spark.IsNull):
        return f"{column} IS NULL"
    if isinstance(filter, spark.IsNotNull):
        return f"{column} IS NOT NULL"
    if isinstance(filter, spark.In):
        values = [text for each in filter.value if (text := _literal(each, kind))]
        is_whole = 0 < len(values) == len(filter.value)
        return f"{column} IN ({', '.join(values)})" if is_whole else None
    value = _literal(getattr(filter, "value", None), kind)
    if value is None:
        return None
    if isinstance(filter, spark.EqualNullSafe):
        return f"{column} IS NOT NULL AND {column} = {value}"
    if type(filter) in _PATTERNS:
        pattern = containing(filter.value)[_PATTERNS[type(filter)]]
        is_short = len(pattern) <= _LONGEST_PATTERN
        return f"{column} LIKE {literal(pattern)} ESCAPE '\\'" if is_short else None
    operator = _COMPARISONS.get(type(filter))
    return operator and f"{column} {operator} {value}"


def _comparable_type(path: tuple[str, ...], stored: pa.Schema) -> pa.DataType | None:
    """The type of a column or of a struct's field, if the node compares it as Spark does."""
    kind = pa.struct(stored)
    for name in path:
        if not pa.types.is_struct(kind) or is_variant(kind) or name not in kind.names:
            return None
        field = kind.field(name)
        kind = field.type
        # JSON has other nulls, and UUIDs, CHAR and collations have other comparisons.
        if pa.types.is_string(kind) and declared_type(field):
            return None
    return None if pa.types.is_nested(kind) or pa.types.is_binary(kind) else kind


def _literal(value: object, kind: pa.DataType) -> str | None:
    match value:
        case bool():
            is_exact = pa.types.is_boolean(kind)
        case int():
            is_exact = pa.types.is_integer(kind)
        case float():
            is_exact = pa.types.is_floating(kind) and math.isfinite(value)
        case Decimal():
            is_exact = pa.types.is_decimal(kind) and kind.precision <= _EXACT_DIGITS
        case str():
            # Spark has put this character in place of any bytes that are not UTF-8.
            is_exact = pa.types.is_string(kind) and "\ufffd" not in value
        case dt.datetime():
            is_alike = pa.types.is_timestamp(kind) and (kind.tz is None) == (value.tzinfo is None)
            is_exact = is_alike and value.year >= _FIRST_EXACT_YEAR
        case dt.date():
            is_exact = pa.types.is_date(kind) and value.year >= _FIRST_EXACT_YEAR
        case _:
            is_exact = False
    return literal(value) if is_exact else None
