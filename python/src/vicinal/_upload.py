"""Sends tables as pipelined DoPut batches, and resumes after the last acknowledged one."""

import json
import logging
import re
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeAlias

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
from pyarrow import flight

from vicinal import _cancellation, _json, _layouts, _replacements
from vicinal._compat import Self
from vicinal._connection import Connection, Effect
from vicinal._definition import Definition
from vicinal._progress import Progress
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError, VicinalError

Target: TypeAlias = Callable[[Mapping[str, Any]], flight.FlightDescriptor]
"""Makes the descriptor of a stream, of its `Definition.text_keys`."""

MAX_BATCH_ROWS = 8192
MAX_BATCH_BYTES = 4 << 20
_LOG = logging.getLogger("vicinal")
_IN_FLIGHT = 8
# A node embeds so much in seconds, and a cancelled call waits for the batches in flight.
_TEXT_ROWS = 128
_TEXT_BYTES = 64 << 10
_TEXTS_IN_FLIGHT = 2
_BATCH = re.compile(r"^batch (\d+): ")
_ROW = re.compile(r"\brow (\d+)(?=[,:])")


@dataclass(frozen=True)
class WriteResult:
    """What a write did.

    Attributes:
        upserted: Records inserted, replaced, patched or merged. Of documents, their chunks count.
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


def warn_as_told(*acknowledgements: dict[str, Any]) -> None:
    """Passes on the node's warnings about a write, each once."""
    for warning in sorted({each["warning"] for each in acknowledgements if "warning" in each}):
        warn(warning)


class Upload:
    """The batches of one call."""

    def __init__(
        self, connection: Connection, definition: Definition, target: Target, effect: Effect
    ) -> None:
        self._connection = connection
        self._definition = definition
        self._schema_key = definition.schema_key
        self._target = target
        self._effect = effect
        self._retry = connection.retry(effect)
        # The node allocates every vector of a row, also those that a patch leaves out.
        width = sum(4 * field["dimension"] for field in definition.vectors.values())
        self._batch_rows = max(1, min(MAX_BATCH_ROWS, MAX_BATCH_BYTES // 2 // width))
        self._text_rows = min(self._batch_rows, _TEXT_ROWS)
        self._origin: np.ndarray[Any, Any] | None = None
        self._acknowledgements: list[dict[str, Any]] = []
        self.rows = 0
        self._streams = 0
        # The row at which each batch of the current stream begins, and at which the last one ends.
        self._bounds = [0]

    def send(self, tables: Iterable[pa.Table], total: int | None) -> list[dict[str, Any]]:
        """Returns an acknowledgement for each batch."""
        with self._connection.progress("writing", "rows", total) as progress:
            for table in tables:
                if _replacements.ORIGIN in table.column_names:
                    self._origin = table[_replacements.ORIGIN].to_numpy()
                    table = table.drop_columns(_replacements.ORIGIN)
                self._send(self._definition.of_rows(table.column_names), table, progress)
        warn_as_told(*self._acknowledgements)
        return self._acknowledgements

    @property
    def written(self) -> int:
        """How many of the first rows of the caller's data are written."""
        if self._origin is None:
            return self.rows
        return int(self._origin[self.rows :].min(initial=self._origin.max() + 1))

    def _send(self, rows: Definition, table: pa.Table, progress: Progress) -> None:
        self._check_key(rows.key, table)
        first = self.rows
        while self.rows < first + table.num_rows:
            try:
                self._stream(rows, table.slice(self.rows - first), progress)
            except VicinalError as error:
                self._locate(error)
                # Only the node knows how large the chunks of some documents are.
                if error.code == "TOO_LARGE" and _is_embedded(rows, table) and self._may_shrink():
                    self._text_rows = max(1, self._text_rows // 16)
                else:
                    self._retry.after(error)

    def _may_shrink(self) -> bool:
        """Whether the first unacknowledged batch could have been smaller."""
        return self._text_rows > 1 and self.rows + 1 not in self._bounds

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

    def _check_key(self, key: list[str], table: pa.Table) -> None:
        """The node would name neither column nor row. Parts of a composite key may be empty."""
        name, *others = key
        is_text = table[name].type in (pa.string(), pa.large_string())
        if is_text and not others and (row := pc.index(table[name], "").as_py()) >= 0:
            raise InvalidInputError(
                f"row {self.rows + row}, key column {name!r}: an empty string;"
                " expected a key of one character or more",
                "INVALID_RECORD",
            )

    def _stream(self, rows: Definition, table: pa.Table, progress: Progress) -> None:
        bounds = self._bounds = [self.rows]
        in_flight = _TEXTS_IN_FLIGHT if _is_embedded(rows, table) else _IN_FLIGHT
        self._streams += 1
        numbered = self._connection.attempts.begin()
        with numbered as attempt, self._connection.call(self._effect) as client:
            options = self._connection.options_in(self._schema_key, attempt)
            writer, reader = client.do_put(self._target(rows.text_keys), table.schema, options)
            # Closing raises the node's error, in place of any that it has caused here.
            with writer:
                for batch in self._batches(rows, table):
                    if _cancellation.is_requested():
                        break  # The next call raises, once the batches in flight are counted.
                    bounds.append(bounds[-1] + batch.num_rows)
                    writer.write_batch(batch)
                    if len(bounds) > in_flight:
                        self._receive(reader, progress)
                writer.done_writing()
                while self.rows < bounds[-1]:
                    self._receive(reader, progress)

    def _batches(self, rows: Definition, table: pa.Table) -> Iterator[pa.RecordBatch]:
        limits = self._batch_rows, MAX_BATCH_BYTES
        if _is_embedded(rows, table):
            limits = self._text_rows, _TEXT_BYTES
        starts = _replacements.starts(rows, table)
        if starts is None:
            return _layouts.batches(table, *limits)
        return _layouts.batches_at(table, starts, *limits)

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
        error.args = (_ROW.sub(lambda row: f"row {self._source(first + int(row[1]))}", message),)
        if isinstance(error, InvalidInputError):
            # pyarrow drops the acknowledgements that are unread when a send fails.
            self.rows = first

    def _source(self, row: int) -> int:
        return row if self._origin is None else int(self._origin[row])


def _is_embedded(rows: Definition, table: pa.Table) -> bool:
    """Whether the node runs a model for the rows, because the write or the schema says so."""
    names = table.column_names
    complete = [name for name in names if rows.keeps_sent(name) and not table[name].null_count]
    return bool(rows.text_keys.keys() - {"models"}) or any(
        text in names and vector not in complete for vector, text in rows.sources.items()
    )


def fenced(collection: str) -> Target:
    """Names a new writer, so that a node fences a broken stream even if it ignores attempts."""
    writer = f"python-{uuid.uuid4().hex}"

    def descriptor(text_keys: Mapping[str, Any]) -> flight.FlightDescriptor:
        if not text_keys:
            return flight.FlightDescriptor.for_path(collection, writer)
        command = {"collection": collection, "writer": writer, **text_keys}
        return flight.FlightDescriptor.for_command(_json.dumps(command))

    return descriptor
