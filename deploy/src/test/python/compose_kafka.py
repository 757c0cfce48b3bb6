"""Kafka from the jars of examples/broker, with the settings of the compose file."""

import re
import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from container import PATIENCE, QUICK_START

ROOT = Path(__file__).resolve().parents[4]
PRODUCER = """
import org.apache.kafka.clients.producer.*;

class Publish {
  public static void main(String[] words) throws Exception {
    var text = new org.apache.kafka.common.serialization.StringSerializer();
    var settings = java.util.Map.<String, Object>of("bootstrap.servers", words[0]);
    try (var kafka = new KafkaProducer<>(settings, text, text)) {
      kafka.partitionsFor("articles-rejected");
      kafka.send(new ProducerRecord<>("articles", words[1])).get();
    }
  }
}
"""


def java(*arguments: str | Path) -> list[str | Path]:
    jars = (ROOT / "examples/broker/target/classpath.txt").read_text()
    logging = ROOT / "examples/broker/src/test/resources/logback-test.xml"
    options = [*QUICK_START.split(), f"-Dlogback.configurationFile={logging}"]
    return ["java", *options, "-cp", jars, *arguments]


@contextmanager
def broker(environment: dict[str, str], folder: Path) -> Iterator[int]:
    """On free loopback ports; yields the one for other containers."""
    with ExitStack() as held:
        ports = {
            port: held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
            for port in ("9092", "9093", "19092")
        }
    properties = "".join(
        f"{name.removeprefix('KAFKA_').lower().replace('_', '.')}={value}\n"
        for name, value in {**environment, "KAFKA_LOG_DIRS": folder / "kafka"}.items()
    )
    file = folder / "kafka.properties"
    file.write_text(re.sub(r"[\w.]+:(\d+)", lambda old: f"127.0.0.1:{ports[old[1]]}", properties))
    subprocess.run(
        java("kafka.tools.StorageTool", "format", "-t", "compose", "-c", file), check=True
    )
    with subprocess.Popen(java("kafka.Kafka", file), cwd=folder) as process:
        try:
            yield ports["19092"]
        finally:
            process.kill()


def publish(port: int, value: str, folder: Path) -> None:
    """Creates the topics of the compose file, and sends an article."""
    source = folder / "Publish.java"
    source.write_text(PRODUCER)
    subprocess.run(java(source, f"127.0.0.1:{port}", value), check=True, timeout=PATIENCE)
