"""What a collection's definition says about its columns."""

from collections.abc import Collection, Mapping
from typing import Any

from vicinal._compat import Self
from vicinal._connection import Connection, Effect
from vicinal.errors import InvalidInputError

# These stand beside the names of attribute types.
VECTOR = "vector"
SPARSE = "sparse"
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

    @classmethod
    def fetch(cls, connection: Connection, name: str) -> Self:
        """Not cached: by the types of a replaced collection, values would be converted wrongly."""
        found = connection.action("collection-definition", Effect.NONE, "current", collection=name)
        # Federations and nodes before 0.3.0 have no schema ids.
        key = f"{found['uuid']}:{found['schemaId']}" if "uuid" in found else None
        return cls(found["collection"], key)

    def control_column(self, name: str) -> str:
        """The name of a column such as ``_op``, which gives way to those of the table."""
        prefix = ""
        while any(prefix + each in self.types for each in _CONTROL_COLUMNS):
            prefix += "_"
        return prefix + name

    def only_vector(self, remedy: str) -> str:
        if len(self.vectors) > 1:
            raise InvalidInputError(
                f"the collection has the vector columns {list(self.vectors)}; {remedy}"
            )
        return next(iter(self.vectors))


def spelled(name: str, known: Collection[str]) -> str:
    """A name as the schema spells it. Letter case counts only where it tells two names apart."""
    if name in known:
        return name
    alike = [each for each in known if each.lower() == name.lower()]
    return alike[0] if len(alike) == 1 else name
