"""Has a node embed texts, and keeps the vectors of one model away from those of another."""

from collections.abc import Iterable
from typing import Any

import numpy as np

from vicinal._connection import Connection
from vicinal._definition import Definition
from vicinal.errors import ConflictError

_MAX_TEXTS = 256


class FieldModel:
    """The model of a vector column during one call, between whose requests an alias can move."""

    def __init__(self, connection: Connection, collection: str, field: str | None) -> None:
        self._connection = connection
        self._collection = collection
        self._field = field
        self._name = self._current()

    def embed(self, texts: Iterable[str]) -> np.ndarray[Any, Any]:
        texts = list(texts)
        parts: list[np.ndarray[Any, Any]] = []
        with self._connection.progress("embedding", "texts", len(texts)) as progress:
            for start in range(0, len(texts), _MAX_TEXTS):
                some = texts[start : start + _MAX_TEXTS]
                answer = self._connection.action(
                    "embed", collection=self._collection, field=self._field, texts=some
                )
                if parts:
                    self.require_unchanged()
                parts.append(np.array(answer["vectors"], np.float32))
                progress.reach(start + len(some))
        return np.concatenate(parts) if parts else np.empty((0, 0), np.float32)

    def require_unchanged(self) -> None:
        """Call it after a request that the vectors' model matters to."""
        if (name := self._current()) not in (self._name, None):
            raise ConflictError(
                f"Cannot use the embedded texts: the model of {self._collection!r} changed from"
                f" {self._name!r} to {name!r} during the call. Call again",
                "CONDITION_FAILED",
            )

    def _current(self) -> str | None:
        definition = Definition.fetch(self._connection, self._collection)
        field = self._field or next(iter(definition.original_vectors()), "")
        return definition.model(field)
