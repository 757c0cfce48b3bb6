"""Scans a collection for Spark's Python data source."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

import pyarrow as pa
from pyarrow import flight
from pyspark.sql.datasource import DataSourceReader, Filter, InputPartition
from pyspark.sql.types import StructType

from vicinal import _json, _spark_filters
from vicinal._connection import Connection
from vicinal._definition import SPARSE
from vicinal._search import projection
from vicinal._spark_options import Location, Options
from vicinal._spark_types import Conversion, require_columns, spark_schema
from vicinal.errors import InvalidInputError, VicinalError

# The node takes 2^20 UTF-16 units, and a character may need two.
_LONGEST_FILTER = 500_000


@dataclass(frozen=True)
class Table:
    """A collection or a snapshot, with the columns that it had when a DataFrame was created."""

    location: Location
    key: list[str]
    stored: pa.Schema
    schema: StructType

    @staticmethod
    def load(location: Location, options: Options) -> "Table":
        name, _, version = location.collection.partition("@")
        if version and options.get("versionAsOf") is not None:
            raise InvalidInputError(
                f"Cannot apply the option 'versionAsOf' to the snapshot {location.collection!r};"
                " name the version only once"
            )
        with replace(location, collection=name).open() as collection:
            if version := options.get("versionAsOf") or version:
                collection = collection.at(version)
            definition, stored = collection._definition(), collection.schema
        usual = definition.properties.get("spark.sparse-vectors", "hidden")
        shows_sparse = options.choice("sparse-vectors", usual, "shown", "hidden") == "shown"
        names = options.listed("columns") or [
            each for each in stored.names if shows_sparse or definition.types.get(each) != SPARSE
        ]
        resolved = replace(location, collection=collection.name)
        return Table(resolved, definition.key, stored, spark_schema(stored, names))


class Reader(DataSourceReader):
    """Reads a snapshot with a task for each shard, and the present records with one task.

    Only a single scan sees all of a transaction or none of it.
    """

    def __init__(self, table: Table, schema: StructType, filter: str | None) -> None:
        require_columns(table.stored, schema)
        self._table = table
        self._schema = schema
        self._conditions = [] if filter is None else [filter]

    def partitions(self) -> list[InputPartition]:
        name = self._table.location.collection
        columns = [each for each in self._schema.names if each not in self._table.key]
        with self._table.location.open() as collection:
            connection = collection._connection
            scan = {
                "collection": name,
                "fields": projection(columns, "all"),
                "filter": " AND ".join(f"({each})" for each in self._conditions) or None,
                "read": connection.read,
            }
            whole = _json.dumps({"scan": _json.request(scan)}).encode()
            # This also refuses a wrong filter before any task runs.
            shards = connection.retrying(lambda: _tickets_of_shards(connection, whole))
        return [InputPartition(ticket) for ticket in (shards if "@" in name else [whole])]

    def read(self, partition: InputPartition) -> Iterator[Any]:
        with self._table.location.open() as collection:
            yield from map(Conversion(self._schema), _scan(collection._connection, partition.value))


class PushingReader(Reader):
    """Also has the node evaluate Spark's filters.

    Spark 4.2 keeps one planned read for each ``load()``, and replaces it whenever it pushes
    filters. Another query or branch on that DataFrame then gets the rows of these filters, and
    nothing tells the source. That is why this reader is not the default.
    """

    def pushFilters(self, filters: list[Filter]) -> Iterator[Filter]:
        length = sum(map(len, self._conditions))
        for each in filters:
            condition = _spark_filters.translate(each, self._table.stored)
            if condition is None or length + len(condition) > _LONGEST_FILTER:
                yield each
            else:
                self._conditions.append(condition)
                length += len(f"({condition}) AND ")


def _tickets_of_shards(connection: Connection, scan: bytes) -> list[bytes]:
    with connection.call() as client:
        plan = client.get_flight_info(flight.FlightDescriptor.for_command(scan), connection.options)
    return [endpoint.ticket.ticket for endpoint in plan.endpoints]


def _scan(connection: Connection, ticket: bytes) -> Iterator[pa.RecordBatch]:
    """A scan cannot resume, so after its first rows only Spark can repeat it."""
    retry, has_begun = connection.retry(), False
    while True:
        try:
            with connection.call() as client:
                reader = client.do_get(flight.Ticket(ticket), connection.options)
                try:
                    for chunk in reader:
                        has_begun = True
                        yield chunk.data
                finally:
                    reader.cancel()
            return
        except VicinalError as error:
            if has_begun:
                raise
            retry.after(error)
