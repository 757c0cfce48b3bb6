"""Writes a job or a micro-batch of Spark as one transaction.

Each task stages its rows, which nobody sees yet. Spark gives the driver the message of one
successful attempt of each task, and the driver commits the batches that those messages name.
All attempts stage under one owner, by which the batches of the other attempts are discarded.
"""

import uuid
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta

import pyarrow as pa
from pyspark import TaskContext
from pyspark.sql.datasource import (
    DataSourceArrowWriter,
    DataSourceStreamArrowWriter,
    WriterCommitMessage,
)
from pyspark.sql.types import (
    ArrayType,
    DataType,
    MapType,
    NullType,
    StructType,
    TimestampNTZType,
    TimestampType,
)

from vicinal import _changes
from vicinal._collection import Collection
from vicinal._definition import spelled
from vicinal._spark_options import Location, Options
from vicinal._spark_types import spark_schema
from vicinal._transaction import Transaction
from vicinal._warnings import warn
from vicinal.errors import ConflictError, InvalidInputError

Messages = Sequence[WriterCommitMessage | None]


@dataclass(frozen=True)
class Staged(WriterCommitMessage):
    """The batches of one attempt of a task, in their order."""

    owner: str
    parts: list[str]


class Destination:
    """The collection of a write, and the steps that batch jobs and streams share."""

    def __init__(self, location: Location, options: Options, *, overwrite: bool) -> None:
        self.location = location
        self.overwrite = overwrite
        self._keep_for = timedelta(hours=options.positive("write-keep-hours", 24, 168))
        self._models = options.pairs("vector-models")

    def check(self, schema: StructType) -> None:
        """Refuses wrong columns before any task runs, and also if there are no rows."""
        with self.location.open() as collection:
            definition, stored = collection._definition(), collection.schema
        names = [spelled(name, definition.types) for name in schema.names]
        rows = definition.of_rows(names)
        _changes.check_columns(rows, names, rows.required)
        for given, column in zip(schema, spark_schema(stored, names), strict=True):
            if _depends_on_zone(given.dataType, column.dataType):
                wanted = column.dataType.simpleString()
                raise InvalidInputError(
                    f"Cannot write {given.dataType.simpleString()} to the column {column.name!r}:"
                    f" the node would not use the session's time zone. Cast it to {wanted}"
                )

    def begin(self, collection: Collection, owner: str, number: int | None = None) -> Transaction:
        """With a number, the owner is also the writer."""
        return Transaction(
            collection._connection,
            collection.name,
            None if number is None else (owner, number, {}),
            "replace" if self.overwrite else "append",
            self._keep_for,
            self._models,
            owner,
        )

    def stage(self, owner: str, batches: Iterator[pa.RecordBatch]) -> Staged:
        with self.location.open() as collection:
            transaction = self.begin(collection, owner)
            transaction.upsert(batch for batch in batches if batch.num_rows)
            return Staged(owner, transaction._parts)

    def abort(self, owner: str, messages: Messages) -> None:
        # If all tasks succeeded, the commit has failed. It has then cleaned up, unless its outcome
        # is unknown and it may still need the batches.
        if None in messages:
            with self.location.open() as collection:
                self.begin(collection, owner).rollback()


class BatchWriter(DataSourceArrowWriter):
    def __init__(self, destination: Destination) -> None:
        self._destination = destination
        self._owner = f"spark-job-{uuid.uuid4().hex}"

    def write(self, iterator: Iterator[pa.RecordBatch]) -> Staged:
        return self._destination.stage(self._owner, iterator)

    def commit(self, messages: Messages) -> None:
        with self._destination.location.open() as collection:
            _commit(self._destination.begin(collection, self._owner), _of_all_tasks(messages))

    def abort(self, messages: Messages) -> None:
        self._destination.abort(self._owner, messages)


class StreamWriter(DataSourceStreamArrowWriter):
    """Commits micro-batch n as transaction n + 1 of the query's writer, as the jar does.

    The query's id is stored in its checkpoint, so a new checkpoint at an old path is another
    writer. Spark tells that id only to tasks. Empty micro-batches are committed too, so that a gap
    in the numbers means that the collection has lost commits.
    """

    def __init__(self, destination: Destination, options: Options) -> None:
        self._destination = destination
        self._on_replaced = options.choice("on-replaced-collection", "auto", "fail", "warn")

    def write(self, iterator: Iterator[pa.RecordBatch]) -> Staged:
        task = TaskContext.get()
        query = task.getLocalProperty("sql.streaming.queryId") if task else None
        if not query:
            raise InvalidInputError(
                "Cannot write exactly once: this Spark does not tell its tasks the id of the"
                " streaming query. Use the connector's jar, or write in foreachBatch"
            )
        return self._destination.stage(f"spark-stream-{query}", iterator)

    def commit(self, messages: Messages, batchId: int) -> None:
        staged = _of_all_tasks(messages)
        writer = staged[0].owner
        with self._destination.location.open() as collection:
            # The claim comes first, so that no earlier run commits after the check.
            transaction = self._destination.begin(collection, writer, batchId + 1)
            try:
                self._check_position(collection, collection.last_committed(writer), batchId)
            except ConflictError:
                transaction.rollback()
                raise
            _commit(transaction, staged)

    def abort(self, messages: Messages, batchId: int) -> None:
        # Without any message, the query's next commit discards the batches.
        for owner in {each.owner for each in messages if isinstance(each, Staged)}:
            self._destination.abort(owner, messages)

    def _check_position(self, collection: Collection, committed: int, batch: int) -> None:
        if committed > batch + 1:
            # Its rows may be new ones, which the node would drop as a replay.
            raise ConflictError(
                f"Cannot commit micro-batch {batch}: collection {collection.name!r} already has"
                f" micro-batch {committed - 1}. Use the query's latest checkpoint, or a new one",
                "CONDITION_FAILED",
            )
        if committed >= batch or self._destination.overwrite:
            return
        loss = (
            f"collection {collection.name!r} was rolled back or replaced, and lacks micro-batches"
            f" {committed} to {batch - 1}. To write their rows again, start the query with a new"
            " checkpointLocation"
        )
        # Records without any commit of this query may be a complete copy.
        is_certain = committed > 0 or collection.count() == 0
        if self._on_replaced == "fail" or (self._on_replaced == "auto" and is_certain):
            raise ConflictError(
                f"Cannot continue the query: {loss}; to go on without them, set the option"
                " 'on-replaced-collection' to warn",
                "CONDITION_FAILED",
            )
        warn(f"The query continues, but {loss}")


def _of_all_tasks(messages: Messages) -> list[Staged]:
    staged = [each for each in messages if isinstance(each, Staged)]
    if not 0 < len(staged) == len(messages):
        raise ConflictError(
            f"Cannot commit: only {len(staged)} of {len(messages)} tasks have staged their rows."
            " Run the write again",
            "CONDITION_FAILED",
        )
    return staged


def _commit(transaction: Transaction, staged: list[Staged]) -> None:
    transaction._parts = [part for task in staged for part in task.parts]
    transaction.commit()


def _depends_on_zone(given: DataType, stored: DataType) -> bool:
    """Whether Spark would convert with the session's time zone, where the node uses UTC."""
    if isinstance(given, ArrayType) and isinstance(stored, ArrayType):
        return _depends_on_zone(given.elementType, stored.elementType)
    if isinstance(given, MapType) and isinstance(stored, MapType):
        return _depends_on_zone(given.keyType, stored.keyType) or _depends_on_zone(
            given.valueType, stored.valueType
        )
    if isinstance(given, StructType) and isinstance(stored, StructType):
        return any(
            _depends_on_zone(each.dataType, stored[name].dataType)
            for each in given
            if (name := spelled(each.name, stored.names)) in stored.names
        )
    has_time = any(isinstance(each, TimestampType | TimestampNTZType) for each in (given, stored))
    return has_time and given not in (stored, NullType())
