"""The ways from a source table to its collection, each set up and operated as its manual says."""

import re
import sys
from abc import ABC, abstractmethod
from collections.abc import Mapping
from pathlib import Path

from process_cluster import QUICK_JVM

from cdc_site.kafka import install_debezium, topic
from cdc_site.services import Service
from cdc_site.site import Site
from cdc_site.source_table import TEXT_NAMES, SourceTable

# The offset and the record of an update that a reader of some topic could not apply.
LACKING_ROW = r"topic {}, partition 0, offset (\d+): an update of record (\d+) lacks"


class Pipeline(ABC):
    """Fills the collection that has the name of its table."""

    chunked = True
    reads_topic = True
    # The methods of the table that it can follow.
    events = ("renew", "rename_text", "truncate")

    def __init__(self, site: Site, table: SourceTable) -> None:
        self.site = site
        self.table = table
        # Those that remedies have added.
        self.options: dict[str, str] = {}

    @abstractmethod
    def start(self) -> None:
        """Starts with the present options, or starts again where it has stopped."""

    @abstractmethod
    def crash(self) -> None:
        """Kills its process, and has it resume."""

    @abstractmethod
    def failure(self) -> str:
        """The error at which it has stopped; empty while it runs."""

    def lacking_rows(self) -> set[tuple[str, str]]:
        """Each change that it has named as not written: what tells it from others, and its row."""
        return set()

    def table_changed(self) -> None:  # noqa: B027
        """Lets a pipeline that does not stream copy the table."""

    def follow(self, error: str) -> str:
        """Applies the remedy that an error prints, and returns the kind of the error."""
        if renamed := re.search(rf"'(rename\.(?:{'|'.join(TEXT_NAMES)}))' to be 'body'", error):
            self.options |= {renamed[1]: "body", "rename.body": "body"}
            return "renamed text"
        if "'truncate' to be 'apply'" in error:
            self.options["truncate"] = "apply"
            return "truncate"
        if "REPLICA IDENTITY FULL" in error and "'absent-records' to be 'warn'" in error:
            self.table.set_replica_identity("FULL")
            self.options["absent-records"] = "warn"
            return "absent record"
        raise AssertionError(f"{self.table.name} has stopped without a known remedy: {error}")

    def _format_options(self, prefix: str) -> dict[str, str]:
        options = {"unknown-fields": "ignore", **self.options}
        return {prefix + name: value for name, value in options.items()}

    def _lacking_rows_in(self, service: Service) -> set[tuple[str, str]]:
        pattern = LACKING_ROW.format(re.escape(topic(self.table.name)))
        log = service.log.read_text(errors="replace")
        return set(re.findall(pattern, log)) if "absent-records" in self.options else set()


class Ingest(Pipeline):
    """`vicinal ingest kafka`, into documents."""

    def __init__(self, site: Site, table: SourceTable) -> None:
        super().__init__(site, table)
        environment = {"VICINAL_JAVA_OPTS": QUICK_JVM, "VICINAL_API_KEY": site.nodes.admin_key}
        self._command = Service(site.folder / "ingest.log", environment)
        site.callback(self._command.kill)

    def start(self) -> None:
        self._command.kill()
        options = self._format_options("--format-option=")
        self._command.start([
            self.site.build.launcher, "ingest", "kafka",
            f"--bootstrap-server={self.site.kafka.servers}",
            # A member of that name takes the partitions of a killed one at once.
            "--kafka-property=group.instance.id=ingest",
            f"--topic={topic(self.table.name)}", f"--collection={self.table.name}",
            f"--uri={self.site.uri('a')}", f"--embed-model={self.site.model}",
            "--format=debezium-json", *(f"{flag}={value}" for flag, value in options.items())])

    def crash(self) -> None:
        self.start()

    def failure(self) -> str:
        if not self._command.has_ended():
            return ""
        output = self._command.output()
        if output.startswith(f"vicinal: nothing answers at {self.site.uri('a')}"):
            # The command checks its address first, and has started while its node was down.
            self.start()
            return ""
        return output[-3000:] or "no output"

    def lacking_rows(self) -> set[tuple[str, str]]:
        return self._lacking_rows_in(self._command)


class Connect(Pipeline):
    """The sink of Kafka Connect, into records whose text it embeds."""

    chunked = False

    def start(self) -> None:
        self.site.kafka.put(self.table.name, {
            "connector.class": "io.vicinal.kafka.connect.VicinalSinkConnector",
            "topics": topic(self.table.name),
            "consumer.override.isolation.level": "read_committed",
            "vicinal.kafka.bootstrap.servers": self.site.kafka.servers,
            "vicinal.uri": self.site.uri("b"),
            "vicinal.api.key": self.site.nodes.admin_key,
            "vicinal.collection": self.table.name,
            "vicinal.embed": "body=embedding",
            "vicinal.embed.model": self.site.model,
            "vicinal.format": "debezium-json",
            **self._format_options("vicinal.format."),
        })

    def crash(self) -> None:
        self.site.kafka.restart_worker()

    def failure(self) -> str:
        return self.site.kafka.failure(self.table.name)

    def lacking_rows(self) -> set[tuple[str, str]]:
        return self._lacking_rows_in(self.site.kafka.worker)


class FlinkJob(Pipeline):
    """A job in SQL, into documents, which resumes from its last checkpoint."""

    def __init__(self, site: Site, table: SourceTable) -> None:
        super().__init__(site, table)
        self._flink = site.flink
        self._job = ""
        self._checkpoint: Path | None = None

    @abstractmethod
    def _statements(self, source: Mapping[str, object], sink: Mapping[str, object]) -> list[str]:
        """Its SQL, given the options that say where topic and collection are."""

    def start(self) -> None:
        if self._job:
            self._checkpoint = self._flink.cancel(self._job) or self._checkpoint
        source = {"topic": topic(self.table.name),
                  "properties.bootstrap.servers": self.site.kafka.servers}
        sink = {"uri": self.site.uri("c"), "api-key": self.site.nodes.admin_key,
                "collection": self.table.name, "sink.embedding-model": self.site.model}
        self._job = self._flink.submit(self._statements(source, sink), self._checkpoint)

    def crash(self) -> None:
        self._flink.restart_task_manager()

    def failure(self) -> str:
        """Flink itself recovers from the failures that are not the sink's."""
        return next((each for each in self._flink.failures(self._job) if "io.vicinal" in each), "")


def create_table(name: str, columns: str, options: Mapping[str, object]) -> str:
    listed = ", ".join(f"'{key}' = '{value}'" for key, value in options.items())
    return f"CREATE TABLE {name} ({columns}) WITH ({listed})"


class FlinkMessages(FlinkJob):
    """Has the sink decode Debezium's messages."""

    def _statements(self, source: Mapping[str, object], sink: Mapping[str, object]) -> list[str]:
        columns = ("topic STRING {0}, `partition` INT {0}, `offset` BIGINT {0}, `key` BYTES,"
                   " `value` BYTES, headers MAP<STRING, BYTES> {0}")
        return [
            create_table("messages", columns.format("METADATA VIRTUAL"), {
                **source, "connector": "kafka", "scan.startup.mode": "earliest-offset",
                "key.format": "raw", "key.fields": "key", "value.format": "raw",
                "value.fields-include": "EXCEPT_KEY"}),
            create_table("target", columns.format(""), {
                **sink, "connector": "vicinal-messages", "format": "debezium-json",
                **self._format_options("format.")}),
            "INSERT INTO target SELECT * FROM messages",
        ]

    def lacking_rows(self) -> set[tuple[str, str]]:
        return self._lacking_rows_in(self._flink.task_manager)


class FlinkRows(FlinkJob):
    """Has `upsert-kafka` decode them, which shows the sink neither a rename nor a truncate."""

    events = ("renew",)

    def _statements(self, source: Mapping[str, object], sink: Mapping[str, object]) -> list[str]:
        key = "doc BIGINT PRIMARY KEY NOT ENFORCED"
        values = "title STRING, body STRING, ends TIMESTAMP_LTZ(6)"
        return [
            create_table("changes", f"{key}, `after` ROW<{values}>", {
                **source, "connector": "upsert-kafka", "key.format": "json",
                "value.format": "json", "value.fields-include": "EXCEPT_KEY",
                "value.json.timestamp-format.standard": "ISO-8601"}),
            create_table("target", f"{key}, {values}", {
                **sink, "connector": "vicinal", **self.options}),
            "INSERT INTO target SELECT doc, `after`.title, `after`.body, `after`.ends FROM changes",
        ]

    def follow(self, error: str) -> str:
        if "REPLICA IDENTITY FULL" not in error or "'sink.invalid-records'" not in error:
            return super().follow(error)
        self.table.set_replica_identity("FULL")
        letters = (self.site.folder / "dead-letters").as_uri()
        self.options = {"sink.invalid-records": "dead-letter", "sink.dead-letter.path": letters}
        return "unavailable value"

    def lacking_rows(self) -> set[tuple[str, str]]:
        return {(f"{file.name}:{found.start()}", found[1])
                for file in self.site.folder.glob("dead-letters/*.jsonl")
                for found in re.finditer(r"Cannot write record (\d+)", file.read_text("utf-8"))}


class Spark(Pipeline):
    """A `MERGE` of the whole table, which Spark reads through JDBC, into records."""

    chunked = False
    reads_topic = False

    def __init__(self, site: Site, table: SourceTable) -> None:
        super().__init__(site, table)
        self._folder = site.folder / "spark"
        self._folder.mkdir()
        self._driver = Service(site.folder / "spark.log", {"PYTHONPATH": ":".join(sys.path)})
        site.callback(self._driver.kill)

    def start(self) -> None:
        self._driver.kill()
        self.table_changed()
        jdbc = install_debezium().glob("postgresql-*.jar")
        jars = [self.site.build.jar("spark-datasource"), *jdbc]
        self._driver.start([
            sys.executable, "-m", "cdc_site.spark_driver", ",".join(map(str, jars)),
            self.site.uri("a"), self.site.nodes.path("a", "/etc/vicinal/admin-key"),
            f"jdbc:postgresql://127.0.0.1:{self.site.postgres.port}/postgres?user=postgres",
            self.table.name], cwd=self._folder)

    def crash(self) -> None:
        self.start()

    def failure(self) -> str:
        self._driver.require_running()
        return ""

    def table_changed(self) -> None:
        draft = self._folder / "next-query"
        draft.write_text(f"{self.table.live_query()} /* up to row {self.table.last_doc} */")
        draft.replace(self._folder / "query")


PIPELINES: dict[str, type[Pipeline]] = {
    "ingest": Ingest,
    "connect": Connect,
    "flink": FlinkMessages,
    "flink-sql": FlinkRows,
    "spark": Spark,
}
