"""Sends tables as pipelined DoPut batches, and resumes after the last acknowledged one."""

import json
import logging
import re
import uuid
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

import pyarrow as pa
import pyarrow.compute as pc
from pyarrow import flight

from vicinal import _cancellation, _layouts
from vicinal._compat import Self
from vicinal._connection import Connection, Effect
from vicinal._definition import Definition
from vicinal._progress import Progress
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError, VicinalError

MAX_BATCH_ROWS = 8192
MAX_BATCH_BYTES = 4 << 20
_LOG = logging.getLogger("vicinal")
_IN_FLIGHT = 8
_BATCH = re.compile(r"^batch (\d+): ")
_ROW = re.compile(r"\brow (\d+)(?=[,:])")


@dataclass(frozen=True)
class WriteResult:
    """What a write did.

    Attributes:
        upserted: Records inserted, replaced, patched or merged.
        deleted: Records removed. After a retry, it lacks those that the first attempt removed.
        replayed: Whether this transaction had been committed before.
    """

    upserted: int = 0
    deleted: int = 0
    replayed: bool = False

    @classmethod
    def _of(cls, *acknowledgements: dict[str, Any]) -> Self:
        return cls(
            sum(each["upserted"] for each in acknowledgements),
            sum(each["deleted"] for each in acknowledgements),
            any(each.get("replayed") for each in acknowledgements),
        )


class Upload:
    """The batches of one call."""

    def __init__(
        self,
        connection: Connection,
        definition: Definition,
        descriptor: flight.FlightDescriptor,
        effect: Effect,
    ) -> None:
        self._connection = connection
        self._key = definition.key
        self._schema_key = definition.schema_key
        self._descriptor = descriptor
        self._effect = effect
        self._retry = connection.retry(effect)
        # The node allocates every vector of a row, also those that a patch leaves out.
        width = sum(4 * field["dimension"] for field in definition.vectors.values())
        self._batch_rows = max(1, min(MAX_BATCH_ROWS, MAX_BATCH_BYTES // 2 // width))
        self._acknowledgements: list[dict[str, Any]] = []
        self.rows = 0
        self._streams = 0
        # The row at which each batch of the current stream begins, and at which the last one ends.
        self._bounds = [0]

    def send(self, tables: Iterable[pa.Table], total: int | None) -> list[dict[str, Any]]:
        """Returns an acknowledgement for each batch."""
        with self._connection.progress("writing", "rows", total) as progress:
            for table in tables:
                self._check_key(table)
                first = self.rows
                while self.rows < first + table.num_rows:
                    try:
                        self._stream(table.slice(self.rows - first), progress)
                    except VicinalError as error:
                        self._locate(error)
                        self._retry.after(error)
        return self._acknowledgements

    def warn_if_split(self, name: str) -> None:
        """Each stream finds its collection by name, which may have passed to another."""
        if self._streams < 2 or not self._schema_key:
            return
        try:
            present = Definition.fetch(self._connection, name).schema_key
        except VicinalError as error:
            _LOG.warning("could not check that %r is still the same collection: %s", name, error)
            return
        if present and present.partition(":")[0] != self._schema_key.partition(":")[0]:
            warn(
                f"another collection has taken the name {name!r} during this write, so some rows"
                " may be in the former one; write them again, or use a transaction"
            )

    def _check_key(self, table: pa.Table) -> None:
        """The node would name neither column nor row. Parts of a composite key may be empty."""
        name, *others = self._key
        is_text = table[name].type in (pa.string(), pa.large_string())
        if is_text and not others and (row := pc.index(table[name], "").as_py()) >= 0:
            raise InvalidInputError(
                f"row {self.rows + row}, key column {name!r}: an empty string;"
                " expected a key of one character or more",
                "INVALID_RECORD",
            )

    def _stream(self, table: pa.Table, progress: Progress) -> None:
        bounds = self._bounds = [self.rows]
        self._streams += 1
        with self._connection.call(self._effect) as client:
            options = self._connection.options_in(self._schema_key)
            writer, reader = client.do_put(self._descriptor, table.schema, options)
            # Closing raises the node's error, in place of any that it has caused here.
            with writer:
                for batch in _layouts.batches(table, self._batch_rows, MAX_BATCH_BYTES):
                    if _cancellation.is_requested():
                        break  # The next call raises, once the batches in flight are counted.
                    bounds.append(bounds[-1] + batch.num_rows)
                    writer.write_batch(batch)
                    if len(bounds) > _IN_FLIGHT:
                        self._receive(reader, progress)
                writer.done_writing()
                while self.rows < bounds[-1]:
                    self._receive(reader, progress)

    def _receive(self, reader: flight.FlightMetadataReader, progress: Progress) -> None:
        message = reader.read()
        if message is None:
            raise flight.FlightUnavailableError("the stream ended before its acknowledgements")
        acknowledgement = json.loads(message.to_pybytes())
        self._acknowledgements.append(acknowledgement)
        self.rows = self._bounds[acknowledgement["batch"] + 1]
        self._retry.reset()
        progress.reach(self.rows)

    def _locate(self, error: VicinalError) -> None:
        """The node counts rows within a batch, and the caller within the data."""
        batch = _BATCH.match(str(error))
        if not batch:
            error.args = (_ROW.sub(r"row \1 of its batch", str(error)),)
            return
        first = self._bounds[int(batch[1])]
        message = str(error)[batch.end() :]
        error.args = (_ROW.sub(lambda row: f"row {first + int(row[1])}", message),)
        if isinstance(error, InvalidInputError):
            # pyarrow drops the acknowledgements that are unread when a send fails.
            self.rows = first


def fenced(collection: str) -> flight.FlightDescriptor:
    """Names a new writer, so that no batch of a broken stream can overtake the retry."""
    return flight.FlightDescriptor.for_path(collection, f"python-{uuid.uuid4().hex}")
