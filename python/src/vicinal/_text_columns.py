"""The columns that a new collection gets because the node is to embed, or to chunk."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from vicinal._definition import DIGEST, Embed, spelled
from vicinal._inference import Declaration, Vector
from vicinal.errors import InvalidInputError

_BUILT_IN = "all-MiniLM-L6-v2"
_BUILT_IN_DIMENSION = 384
_VECTOR = "embedding"
_NUMBER, _START, _END = "chunk", "chunk_start", "chunk_end"


class TextColumns:
    """What ``chunk=`` and ``embed=`` add to a declaration, and then to its definition."""

    def __init__(self, declared: Declaration, chunk: str | None, embed: Embed) -> None:
        self._chunk = chunk
        self._properties: dict[str, str] = {}
        self._vector = next(iter(declared.vectors), _VECTOR)
        if isinstance(embed, str):
            if chunk is not None or len(declared.vectors) > 1:
                raise InvalidInputError(
                    f"embed={embed!r} with several vector columns, of which chunk= takes the first;"
                    f" name one, as in embed={{'vector': {embed!r}}}"
                )
            embed = {self._vector: embed}
        self.embed: Mapping[str, str] = embed or {}
        for name in [*([self._vector] if chunk is not None else []), *self.embed]:
            # An empty text has no vector, and its record keeps the other columns.
            field = declared.vectors.get(name, Vector())
            field = replace(field, nullable=field.nullable is not False)
            if field.dimension is None:
                field = replace(field, dimension=_BUILT_IN_DIMENSION)
                self._properties[f"embedding.{name}.model"] = _BUILT_IN
            declared.add_vector(name, field)

    def complete(self, document: dict[str, Any], *, has_data: bool) -> dict[str, Any]:
        """A definition of documents or plain rows becomes that of the collection."""
        properties = dict(self._properties)
        chunked = {} if self._chunk is None else {self._vector: self._chunk}
        for vector, text in {**self.embed, **chunked}.items():
            column = _text_column(document, text, has_data=has_data)
            prefix = f"vicinal.embedding.{spelled(vector, document['vectors'])}"
            if f"{prefix}.source" not in document.get("properties", {}):
                properties |= {f"{prefix}.source": column, f"{prefix}.mode": "lenient"}
        if self._chunk is not None:
            properties |= {
                "chunking.text": _text_column(document, self._chunk, has_data=has_data),
                "chunking.vector": self._vector,
                "chunking.start": _START,
                "chunking.end": _END,
            }
            _number_chunks(document)
        if indexed := document.get("text"):
            columns = document["columns"]
            document["text"] = {spelled(name, columns): each for name, each in indexed.items()}
        properties |= document.get("properties", {})
        return {**document, "properties": properties} if properties else document


def _text_column(document: dict[str, Any], name: str, *, has_data: bool) -> str:
    name = spelled(name, document["columns"])
    if not has_data and name not in document["columns"]:
        _add(document, name, "string")
    if document["attributes"].get(name) != "string":
        strings = [each for each, kind in document["attributes"].items() if kind == "string"]
        raise InvalidInputError(
            f"Cannot embed the column {name!r}; expected a string column, which are {strings}"
        )
    return name


def _number_chunks(document: dict[str, Any]) -> None:
    for name in (_NUMBER, _START, _END, DIGEST):
        if spelled(name, document["columns"]) in document["columns"]:
            raise InvalidInputError(
                f"Cannot chunk documents that have a column {name!r}, which each chunk gets;"
                " rename or drop it"
            )
        _add(document, name, "int64" if name == DIGEST else "int32")
    document.setdefault("partitionKey", document["primaryKey"][-1])
    document["primaryKey"].append(_NUMBER)


def _add(document: dict[str, Any], name: str, kind: str) -> None:
    document["columns"].append(name)
    document["attributes"][name] = kind
