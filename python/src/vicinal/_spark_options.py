"""The options of the Python data source, under the names that the jar gives them."""

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from vicinal._address import Address
from vicinal._collection import Collection
from vicinal._connection import Connection, Settings
from vicinal.errors import InvalidInputError

TIMEOUT_SECONDS = 30
_RETRY_SECONDS = 30

_CONNECTION = ("uri", "collection", "api-key", "api-key-file", "request-timeout-seconds")
READ = (*_CONNECTION, "columns", "filter", "push-filters", "versionAsOf", "sparse-vectors")
WRITE = (*_CONNECTION, "write-keep-hours", "vector-models")
# Spark passes two options of its own to every sink.
STREAM = (*WRITE, "on-replaced-collection", "checkpointLocation", "queryName")

# These values of the jar's options ask for what happens anyway.
_DEFAULTS = {
    "writemode": "atomic",
    "onerror": "fail",
    "mergeschema": "false",
    "overwriteschema": "false",
    "replacedocuments": "false",
    "distributionmode": "none",
}
_REMEDIES = {
    "path": "Name a collection with the option 'collection'; a directory needs the jar",
    "timestampasof": "Set the option 'collection' to NAME@TIME, as in docs@2026-12-08T00:00:00Z",
    "mergeschema": "Call Collection.add_columns() before the write",
}


@dataclass(frozen=True)
class Location:
    """A collection and how to reach it, in a form that travels to Spark's workers."""

    uri: str
    collection: str
    api_key: str | None = field(repr=False)
    timeout: float = TIMEOUT_SECONDS

    @contextmanager
    def open(self) -> Iterator[Collection]:
        """Unlike `vicinal.connect`, this waits for a node that is restarting."""
        # A job must see what the job before it has committed, also through another node.
        settings = Settings(self.timeout, _RETRY_SECONDS, "linearizable", progress=False)
        connection = Connection(Address.parse_all(self.uri), self.api_key, settings)
        with closing(connection):
            yield Collection(connection, self.collection)


class Options:
    """Those of one read or write. Case and hyphens in their names are ignored."""

    def __init__(self, given: Mapping[str, str], supported: Sequence[str]) -> None:
        self._values: dict[str, str] = {}
        known = set(map(_normalized, supported))
        for name, value in given.items():
            key = _normalized(name)
            if key not in known and _DEFAULTS.get(key) != value.lower():
                remedy = _REMEDIES.get(key, "Remove it, or use the connector's jar")
                raise _invalid(
                    f"Cannot apply the option {name!r} here: without the jar, the options are"
                    f" {', '.join(supported)}. {remedy}"
                )
            if self._values.setdefault(key, value) != value:
                raise _invalid(f"The option {name!r} is set in two spellings; remove one of them")

    def get(self, name: str) -> str | None:
        return self._values.get(_normalized(name))

    def listed(self, name: str) -> list[str] | None:
        value = self.get(name)
        return None if value is None else [each.strip() for each in value.split(",")]

    def pairs(self, name: str) -> dict[str, str]:
        pairs = [each.partition("=") for each in self.listed(name) or ()]
        if not all(all(pair) for pair in pairs):
            raise self._unexpected(name, "pairs NAME=VALUE with commas between them")
        return {key.strip(): value.strip() for key, _, value in pairs}

    def choice(self, name: str, default: str, *others: str) -> str:
        value = self._values.get(_normalized(name), default).lower()
        if value not in (default, *others):
            raise self._unexpected(name, f"one of {', '.join(sorted({default, *others}))}")
        return value

    def positive(self, name: str, default: int, most: int) -> int:
        value = self._values.get(_normalized(name), str(default))
        if not (value.isdecimal() and 1 <= int(value) <= most):
            raise self._unexpected(name, f"an integer from 1 to {most}")
        return int(value)

    def location(self, registered_key: str | None) -> Location:
        """Reads the key's file or variable, so call it on the driver."""
        return Location(
            self._required("uri", "grpc://127.0.0.1:8741"),
            self._required("collection", "docs"),
            self.get("api-key")
            or self._key_in_file()
            or registered_key
            or os.environ.get("VICINAL_API_KEY"),
            self.positive("request-timeout-seconds", TIMEOUT_SECONDS, 86_400),
        )

    def _required(self, name: str, example: str) -> str:
        if value := self.get(name):
            return value
        raise _invalid(f"The option {name!r} is missing; add .option({name!r}, {example!r})")

    def _key_in_file(self) -> str | None:
        path = self.get("api-key-file")
        if path is None:
            return None
        expected = "a file on the driver with one API key"
        try:
            lines = Path(path).read_text("utf-8", "replace").strip().splitlines()
        except OSError as error:
            raise self._unexpected("api-key-file", f"{expected} ({error.strerror})") from None
        if len(lines) != 1:
            raise self._unexpected("api-key-file", f"{expected}, and not {len(lines)} lines")
        return lines[0]

    def _unexpected(self, name: str, expected: str) -> InvalidInputError:
        return _invalid(f"The option {name!r} is {self.get(name)!r}; expected {expected}")


def _normalized(name: str) -> str:
    return name.lower().replace("-", "")


def _invalid(message: str) -> InvalidInputError:
    return InvalidInputError(message, "INVALID_CONFIGURATION")
