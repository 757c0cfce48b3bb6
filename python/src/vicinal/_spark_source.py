"""The format ``vicinal`` as a Python data source."""

from functools import cached_property
from typing import TYPE_CHECKING, ClassVar, NoReturn

from pyspark.errors import AnalysisException
from pyspark.sql.datasource import DataSource
from pyspark.sql.types import StructType

from vicinal._spark_options import READ, STREAM, WRITE, Options
from vicinal._spark_read import PushingReader, Reader, Table
from vicinal._spark_write import BatchWriter, Destination, StreamWriter
from vicinal.errors import InvalidInputError

if TYPE_CHECKING:
    from pyspark.sql import SparkSession

_REDACTED_OPTIONS = "spark.sql.redaction.options.regex"
_KEY_OPTION = "(?i)api-?key"


class VicinalSource(DataSource):
    """Spark creates it in Python processes of the driver, and pickles it between the calls."""

    api_key: ClassVar[str | None] = None

    @classmethod
    def name(cls) -> str:
        return "vicinal"

    def schema(self) -> StructType:
        return self._table.schema

    def reader(self, schema: StructType) -> Reader:
        options = Options(self.options, READ)
        if options.get("columns") is not None and schema.names != self._table.schema.names:
            raise InvalidInputError(
                "Cannot apply the option 'columns' to a schema with other columns; remove one of"
                " the two"
            )
        pushes = options.choice("push-filters", "false", "true") == "true"
        return (PushingReader if pushes else Reader)(self._table, schema, options.get("filter"))

    def streamReader(self, schema: StructType) -> NoReturn:
        raise InvalidInputError("Cannot read a collection as a stream without the connector's jar")

    def writer(self, schema: StructType, overwrite: bool) -> BatchWriter:
        return BatchWriter(self._destination(Options(self.options, WRITE), schema, overwrite))

    def streamWriter(self, schema: StructType, overwrite: bool) -> StreamWriter:
        options = Options(self.options, STREAM)
        return StreamWriter(self._destination(options, schema, overwrite), options)

    @cached_property
    def _table(self) -> Table:
        options = Options(self.options, READ)
        return Table.load(options.location(self.api_key), options)

    def _destination(self, options: Options, schema: StructType, overwrite: bool) -> Destination:
        destination = Destination(options.location(self.api_key), options, overwrite=overwrite)
        destination.check(schema)
        return destination


def register(spark: "SparkSession", api_key: str | None) -> bool:
    """False if a jar has the format."""
    # Spark pickles this class by value, so the key travels outside of the options and the plans.
    source = type("VicinalSource", (VicinalSource,), {"api_key": api_key})
    try:
        spark.dataSource.register(source)
    except AnalysisException as error:
        if error.getCondition() != "DATA_SOURCE_ALREADY_EXISTS":
            raise
        return False
    if spark.conf.isModifiable(_REDACTED_OPTIONS):
        redacted = spark.conf.get(_REDACTED_OPTIONS) or _KEY_OPTION
        if _KEY_OPTION not in redacted:
            redacted += f"|{_KEY_OPTION}"
        spark.conf.set(_REDACTED_OPTIONS, redacted)
    return True
