"""Atomic writes, by two-phase commit."""

import uuid
from collections.abc import Callable, Iterable, Mapping
from datetime import timedelta
from typing import Any

import pyarrow as pa
from pyarrow import flight

from vicinal import _changes, _frames, _json, _replacements
from vicinal._changes import Ids
from vicinal._compat import Self
from vicinal._connection import Connection, Effect, cleaning_up
from vicinal._definition import Definition, Embed
from vicinal._frames import Data
from vicinal._retry import RANDOM, Retry
from vicinal._upload import Upload, WriteResult
from vicinal.errors import ConflictError, InvalidInputError, UnknownOutcomeError, VicinalError

# A collection keeps only so many writer ids. So transactions without one borrow one of these.
SHARED_WRITERS = [f"python-shared-{number}" for number in range(32)]


class Transaction:
    """Changes that become visible together, in their order. For one thread.

    A ``with`` block commits at its end, and rolls back after an exception. A call that fails adds
    none of its rows.

    Attributes:
        result: What the commit did, once it is made.
    """

    def __init__(
        self,
        connection: Connection,
        collection: str,
        identity: tuple[str, int, dict[str, str]] | None,
        mode: str,
        keep_for: timedelta,
        models: Mapping[str, str] | None = None,
        owner: str | None = None,
    ) -> None:
        self._connection = connection
        self._collection = collection
        self._mode = mode
        self._keep_for = _json.duration(keep_for)
        self._definition = Definition.fetch(connection, collection).with_models(models or {})
        self._claim: dict[str, Any] | None = None
        if identity:
            writer, number, properties = identity
            self._claim = {**self._claim_writer(writer), "number": number}
            if properties:  # Older nodes refuse the key.
                self._claim["properties"] = properties
        # Processes that stage for one commit share an owner.
        self._owner = owner or f"python-{uuid.uuid4().hex}"
        self._parts: list[str] = []
        self._open = True
        self.result: WriteResult | None = None

    def upsert(self, data: Data, *, ids: Ids = None, embed: Embed = None) -> None:
        """Stages what `Collection.upsert` would write."""
        self._stage(lambda to: _changes.upserts(to, data, ids), _frames.row_count(data), embed)

    def patch(self, data: Data, *, embed: Embed = None) -> None:
        """Stages what `Collection.patch` would write."""
        self._stage(lambda to: _changes.patches(to, data), _frames.row_count(data), embed)

    def merge(self, data: Data, *, embed: Embed = None) -> None:
        """Stages what `Collection.merge` would write."""
        self._stage(lambda to: _changes.merges(to, data), _frames.row_count(data), embed)

    def delete(self, ids: Ids, *, version: Any = None) -> None:
        """Stages what `Collection.delete` would write for these keys."""
        self._stage(lambda to: _changes.deletes(to, ids, version), None)

    def replace_documents(self, chunks: Data, *, embed: Embed = None) -> None:
        """Stages what `Collection.replace_documents` would write."""
        self._stage(lambda to: _replacements.replacements(to, chunks), None, embed)

    def delete_documents(self, ids: Ids, *, version: Any = None) -> None:
        """Stages what `Collection.delete_documents` would write."""
        self._stage(lambda to: _replacements.removals(to, ids, version), None)

    def commit(self) -> WriteResult:
        """Applies all changes or none. Only `UnknownOutcomeError` leaves open which."""
        self._require_open()
        self._open = False
        try:
            self.result = self._commit(self._claim) if self._claim else self._commit_shared()
        except VicinalError as error:
            if not isinstance(error, UnknownOutcomeError):
                self._discard()
            raise
        self._discard()
        return self.result

    def rollback(self) -> None:
        """Discards the staged changes, unless the transaction has ended."""
        if self._open:
            self._open = False
            self._discard()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: type[BaseException] | None, *details: object) -> None:
        if failure:
            self.rollback()
        elif self._open:
            self.commit()

    def _require_open(self) -> None:
        if not self._open:
            raise InvalidInputError("the transaction has ended; begin another with transaction()")

    def _stage(
        self,
        changes: Callable[[Definition], Iterable[pa.Table]],
        total: int | None,
        embed: Embed = None,
    ) -> None:
        self._require_open()
        command = {
            "stage": "changes",
            "collection": self._collection,
            "keepFor": self._keep_for,
            "owner": self._owner,
        }

        def descriptor(text_keys: Mapping[str, Any]) -> flight.FlightDescriptor:
            return flight.FlightDescriptor.for_command(_json.dumps({**command, **text_keys}))

        definition = self._definition.embedding(embed)
        upload = Upload(self._connection, definition, descriptor, Effect.NONE)
        self._parts += [each["part"] for each in upload.send(changes(definition), total)]

    def _commit(self, claim: dict[str, Any]) -> WriteResult:
        return WriteResult._of(
            self._action(
                "commit-parts", Effect.IDEMPOTENT, **claim, parts=self._parts, mode=self._mode
            )
        )

    def _commit_shared(self) -> WriteResult:
        """A claim fences the id's other users, so its next number can only be this commit's."""
        contention = Retry(self._connection.settings.timeout)
        while True:
            claim = self._claim_writer(RANDOM.choice(SHARED_WRITERS))
            last = self._action("last-committed", writer=claim["writer"])["number"]
            try:
                return self._commit({**claim, "number": last + 1})
            except ConflictError as error:
                if error.code != "WRITER_REPLACED" or not contention.wait():
                    raise

    def _claim_writer(self, writer: str) -> Any:
        return self._action("claim-writer", writer=writer)

    def _discard(self) -> None:
        """Also the batches of failed attempts, which would block splits."""
        with cleaning_up("the staged batches"):
            if parts := self._action("list-parts", owner=self._owner)["parts"]:
                self._action("discard-parts", parts=parts)

    def _action(self, name: str, effect: Effect = Effect.NONE, /, **body: object) -> Any:
        return self._connection.action(name, effect, collection=self._collection, **body)
