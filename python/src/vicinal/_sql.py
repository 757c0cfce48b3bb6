"""Values and names in the filter language."""

import datetime as dt
import math
from decimal import Decimal
from typing import Any
from uuid import UUID

import numpy as np
import pyarrow as pa

from vicinal._columns import is_scalar
from vicinal.errors import InvalidInputError


def literal(value: Any) -> str:
    """A value as SQL that is safe in a filter: ``f"title = {literal(title)}"``.

    A list, tuple, set, array or Series becomes the parenthesized list that ``IN`` takes.
    """
    if isinstance(value, bool | np.bool_):
        return "TRUE" if value else "FALSE"
    if isinstance(value, int | np.integer):
        return str(int(value))
    if isinstance(value, float | np.floating | Decimal) and math.isfinite(value):
        return str(value)
    if isinstance(value, str):
        return "'" + value.replace("'", "''") + "'"
    if isinstance(value, dt.datetime):
        return f"TIMESTAMP '{value.isoformat()}'"
    if isinstance(value, dt.date):
        return f"DATE '{value}'"
    if isinstance(value, UUID | dt.time | np.datetime64):
        return f"'{value}'"
    if isinstance(value, pa.Scalar):
        return literal(value.as_py())
    if not is_scalar(value) and getattr(value, "ndim", 1) == 1:
        if not len(value):
            raise InvalidInputError(
                "IN takes no empty list; use the filter FALSE", "INVALID_FILTER"
            )
        return f"({', '.join(map(literal, value))})"
    raise InvalidInputError(
        f"{value!r:.80} in a filter; expected a string, a finite number, a boolean, a date,"
        " a time, or a list of one or more of these. Test for None with IS NULL",
        "INVALID_FILTER",
    )


def checked_filter(filter: object) -> str | None:
    """Refuses the expressions and masks that filter a frame."""
    if filter is None or isinstance(filter, str):
        return filter
    raise InvalidInputError(
        f"the filter is of type {type(filter).__name__}; expected SQL text, such as 'year > 1950'",
        "INVALID_FILTER",
    )


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'
