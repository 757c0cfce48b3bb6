"""What a collection's definition says about its columns."""

import copy
from collections.abc import Collection, Mapping
from typing import Any, TypeAlias

from vicinal._compat import Self
from vicinal._connection import Connection, Effect
from vicinal.errors import InvalidInputError

Embed: TypeAlias = str | Mapping[str, str] | None
"""The string column that the node embeds; or one for each vector column, by the vector's name."""

# These stand beside the names of attribute types.
VECTOR = "vector"
SPARSE = "sparse"
DIGEST = "chunk_digest"
_CONTROL_COLUMNS = ("_op", "_fields", "_if_absent", "_if_version")


class Definition:
    def __init__(self, document: Mapping[str, Any], schema_key: str | None = None) -> None:
        # Writes name it, so that they reach the same columns after a rename or a drop.
        self.schema_key = schema_key
        self.key: list[str] = document.get("primaryKey", ["id"])
        self.vectors: dict[str, dict[str, Any]] = document["vectors"]
        self.partition_key: str | None = document.get("partitionKey")
        self.version_field: str | None = document.get("versionField")
        self.properties: dict[str, str] = document.get("properties", {})
        self.types: dict[str, str] = {
            **dict.fromkeys(self.key, document["id"]),
            **dict.fromkeys(self.vectors, VECTOR),
            **dict.fromkeys(document.get("sparse", ()), SPARSE),
            **document.get("attributes", {}),
        }
        self.required: list[str] = [
            *self.key,
            *(name for name, field in self.vectors.items() if not field.get("nullable")),
            *document.get("notNull", ()),
        ]
        # For each vector column that declares one, the column that the node embeds into it.
        self.sources: dict[str, str] = {
            name: text
            for name in self.vectors
            if (text := self.properties.get(f"vicinal.embedding.{name}.source"))
            and f"embedding.{name}.model" in self.properties
            and text not in self.key
        }
        # What a write tells the node of the text that it brings in place of vectors.
        self.text_keys: dict[str, Any] = {}

    @classmethod
    def fetch(cls, connection: Connection, name: str) -> Self:
        """Not cached: by the types of a replaced collection, values would be converted wrongly."""
        found = connection.action("collection-definition", Effect.NONE, "current", collection=name)
        # Federations and nodes before 0.3.0 have no schema ids.
        key = f"{found['uuid']}:{found['schemaId']}" if "uuid" in found else None
        definition = cls(found["collection"], key)
        # A node ignores a lenient source if it lacks the model, or is older than 0.4.0.
        definition.sources = {
            name: text
            for name, text in definition.sources.items()
            if definition._setting(name, "mode") != "lenient"
            or name in found.get("filledFields", ())
        }
        return definition

    def control_column(self, name: str) -> str:
        """The name of a column such as ``_op``, which gives way to those of the table."""
        prefix = ""
        while any(prefix + each in self.types for each in _CONTROL_COLUMNS):
            prefix += "_"
        return prefix + name

    def with_models(self, models: Mapping[str, str]) -> Self:
        """For rows whose vectors these models have made."""
        if not models:
            return self
        rows = copy.copy(self)
        named = {spelled(vector, self.types): model for vector, model in models.items()}
        rows.text_keys = {**self.text_keys, "models": named}
        return rows

    def embedding(self, embed: Embed) -> Self:
        """For rows whose vectors the node makes of string columns."""
        if embed is None:
            return self
        if isinstance(embed, str):
            # During a change of model, the node fills the new column by itself.
            filled = [name for name in self.vectors if not self._replaced_by(name)]
            remedy = f"name one, as in embed={{'vector': {embed!r}}}"
            embed = {filled[0] if len(filled) == 1 else self.only_vector(remedy): embed}
        pairs = {spelled(to, self.types): spelled(text, self.types) for to, text in embed.items()}
        for vector, text in pairs.items():
            if vector not in self.vectors or self.types.get(text) in (None, VECTOR, SPARSE):
                raise InvalidInputError(
                    f"Cannot embed {text!r} into {vector!r}; expected embed={{VECTOR: TEXT}} with"
                    f" one of {list(self.vectors)}, and a string column of {list(self.types)}"
                )
        rows = copy.copy(self)
        rows.required = [*(name for name in self.required if name not in pairs), *pairs.values()]
        rows.text_keys = {**self.text_keys, "embed": pairs} if pairs else self.text_keys
        return rows

    def of_rows(self, columns: Collection[str]) -> Self:
        """Where the node chunks, rows without the number of a chunk are whole documents."""
        if "chunking.text" not in self.properties or self.key[-1] in columns or not self.key[1:]:
            return self
        rows = self.of_documents()
        offsets = [self.properties.get(each) for each in ("chunking.start", "chunking.end")]
        of_chunks = [*offsets, DIGEST] if self.types.get(DIGEST) == "int64" else offsets
        vector = self.chunk_vector()
        rows.types = {name: each for name, each in rows.types.items() if name not in of_chunks}
        rows.required = [name for name in self.required if name in rows.types and name != vector]
        # Without its text, an upsert would remove a document's chunks.
        rows.required.append(self.properties["chunking.text"])
        rows.text_keys = {**self.text_keys, "documents": True}
        return rows

    def keeps_sent(self, vector: str) -> bool:
        """Whether the node stores the vectors that rows bring for a column with a source."""
        is_lenient = self.properties.get(f"vicinal.embedding.{vector}.mode") == "lenient"
        return is_lenient or vector in self.text_keys.get("models", ())

    def chunk_vector(self) -> str:
        return self.properties.get("chunking.vector", next(iter(self.vectors)))

    def of_documents(self) -> Self:
        """Without the column that numbers the chunks."""
        *key, number = self.key
        if self.types[number] not in ("int32", "int64") or self.partition_key not in key:
            raise InvalidInputError(
                f"Cannot keep documents under the key {self.key} with the partition key"
                f" {self.partition_key!r}; expected one that ends in an integer which numbers the"
                " chunks, as with key=['doc', 'chunk'], partition_key='doc'"
            )
        rows = copy.copy(self)
        rows.key = key
        rows.types = {name: each for name, each in self.types.items() if name != number}
        return rows

    def only_vector(self, remedy: str) -> str:
        """The column for a caller's own vectors, which a change of model never moves."""
        original = self.original_vectors()
        if not original:
            raise InvalidInputError(
                f"the collection's model was changed, so vectors must be of the model of"
                f" {list(self.vectors)}; {remedy}"
            )
        if len(original) > 1:
            raise InvalidInputError(
                f"the collection has the vector columns {list(self.vectors)}; {remedy}"
            )
        return original[0]

    def original_vectors(self) -> list[str]:
        """The vector columns that no change of model has added."""
        return [name for name in self.vectors if self._replaced_by(name) is None]

    def text_vector(self) -> str | None:
        """The column that the node chooses for a search by text, if there is exactly one."""
        idle = {name for name in self.vectors if self.is_incomplete(name)}
        for name in self.vectors:
            if former := self._replaced_by(name):
                is_switched = self._setting(name, "switched") == "true"
                idle.add(former if is_switched else name)
        active = [name for name in self.vectors if name not in idle and self.model(name)]
        return active[0] if len(active) == 1 else None

    def is_incomplete(self, vector: str) -> bool:
        """Whether a column awaits the backfill of its strict source."""
        marked = self._setting(vector, "incomplete") == "true"
        return marked and self._setting(vector, "mode") != "lenient"

    def model(self, vector: str) -> str | None:
        return self.properties.get(f"embedding.{vector}.model")

    def _replaced_by(self, vector: str) -> str | None:
        """The column that a vector column replaces; empty if that was dropped."""
        return self._setting(vector, "replaces")

    def _setting(self, vector: str, key: str) -> str | None:
        return self.properties.get(f"vicinal.embedding.{vector}.{key}")


def spelled(name: str, known: Collection[str]) -> str:
    """A name as the schema spells it. Letter case counts only where it tells two names apart."""
    if name in known:
        return name
    alike = [each for each in known if each.lower() == name.lower()]
    return alike[0] if len(alike) == 1 else name
