"""A Kafka broker, and a standalone worker of Kafka Connect with Debezium and the sink."""

import subprocess
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path

from process_cluster import ROOT

from cdc_site.build import Build, class_path
from cdc_site.services import JAVA, QUICK_START, Service, call

TOPIC_PREFIX = "site"


def install_debezium() -> Path:
    """Returns the folder of the plugin, which has PostgreSQL's JDBC driver too."""
    plugins = ROOT / "kafka-connector/target/site-plugins"
    script = ROOT / "kafka-connector/src/test/scripts/debezium-postgres"
    subprocess.run([script, plugins], check=True)
    return plugins / "debezium-connector-postgres"


def topic(table: str) -> str:
    return f"{TOPIC_PREFIX}.public.{table}"


class Kafka:
    """Starts both processes, and does not wait for them."""

    def __init__(self, stack: ExitStack, folder: Path, build: Build, ports: list[int]) -> None:
        self.servers = f"127.0.0.1:{ports[0]}"
        self.worker = Service(folder / "connect.log")
        self._rest = f"http://127.0.0.1:{ports[1]}"
        self._connectors: dict[str, Mapping[str, object]] = {}
        self._properties = folder / "worker.properties"
        self._properties.write_text(f"""
            bootstrap.servers={self.servers}
            listeners={self._rest}
            plugin.path={install_debezium().parent},{build.connect_plugin}
            plugin.discovery=service_load
            offset.storage.file.filename={folder / "connect-offsets"}
            offset.flush.interval.ms=1000
            consumer.session.timeout.ms=6000
            key.converter=org.apache.kafka.connect.json.JsonConverter
            key.converter.schemas.enable=false
            value.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter.schemas.enable=false
            """)
        broker = Service(folder / "broker.log")
        stack.callback(broker.kill)
        stack.callback(self.worker.kill)
        jars = [ROOT / "examples/broker/target/classes",
                *class_path("examples/broker/target/classpath.txt")]
        broker.start([
            JAVA, *QUICK_START, "-Xmx512m", "-cp", ":".join(map(str, jars)),
            "io.vicinal.examples.broker.LocalKafka", "--data=broker", f"--port={ports[0]}"])
        broker.await_until("broker", lambda: "ready: Kafka at" in broker.output())
        self._start_worker()

    def _start_worker(self) -> None:
        logging = ROOT / "kafka-connector/src/test/resources/logback-test.xml"
        self.worker.start([
            JAVA, *QUICK_START, "-Xmx768m", "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.noUnsafe=false", "-Duser.timezone=GMT",
            f"-Dlogback.configurationFile={logging}",
            "-cp", ":".join(class_path("kafka-connector/target/worker-classpath.txt")),
            "org.apache.kafka.connect.cli.ConnectStandalone", self._properties])

    def restart_worker(self) -> None:
        """Kills the worker. Debezium then repeats what it has sent since its last offset."""
        self.worker.kill()
        self._start_worker()
        connectors, self._connectors = self._connectors, {}
        for name, properties in connectors.items():
            self.put(name, properties)

    def capture(self, postgres_port: int, tables: list[str]) -> None:
        """Starts Debezium, and returns when each table, which must have rows, has its topic."""
        self.put("debezium", {
            "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
            "plugin.name": "pgoutput",
            "database.hostname": "127.0.0.1",
            "database.port": postgres_port,
            "database.user": "postgres",
            "database.dbname": "postgres",
            "topic.prefix": TOPIC_PREFIX,
            "table.include.list": ",".join(f"public.{table}" for table in tables),
            "skipped.operations": "none",
            "topic.creation.default.partitions": 1,
            "topic.creation.default.replication.factor": 1,
            "poll.interval.ms": 100,
            "retriable.restart.connector.wait.ms": 1000,
        })

        def has_topics() -> bool:
            assert not (failure := self.failure("debezium")), failure
            used = call("GET", f"{self._rest}/connectors/debezium/topics")["debezium"]["topics"]
            return set(map(topic, tables)) <= set(used)

        self.worker.await_until("snapshot", has_topics)

    def put(self, name: str, properties: Mapping[str, object]) -> None:
        """Starts a connector, in place of one of that name."""
        self.worker.await_until("worker", lambda: call("GET", f"{self._rest}/health"))
        if name in self._connectors:
            call("DELETE", f"{self._rest}/connectors/{name}")
        texts = {key: str(value) for key, value in properties.items()}
        call("PUT", f"{self._rest}/connectors/{name}/config", texts)
        self._connectors[name] = properties

    def failure(self, name: str) -> str:
        """Why a connector or its task has failed; empty if neither has."""
        status = call("GET", f"{self._rest}/connectors/{name}/status")
        return "".join(part.get("trace", "") for part in (status["connector"], *status["tasks"]))
