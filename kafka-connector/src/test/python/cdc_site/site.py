"""The servers of the site. Each starts when a pipeline first needs it."""

from contextlib import ExitStack
from functools import cached_property
from pathlib import Path

import checksum_endpoint
from process_cluster import NODES, ProcessCluster

from cdc_site.build import Build
from cdc_site.flink import Flink
from cdc_site.kafka import Kafka
from cdc_site.postgres import Postgres


class Site(ExitStack):
    """Keeps all files in one folder, and ends all processes on exit."""

    def __init__(self, build: Build, folder: Path) -> None:
        super().__init__()
        self.build = build
        self.folder = folder

    @cached_property
    def nodes(self) -> ProcessCluster:
        """Three nodes, which may not be ready yet."""
        nodes = self.enter_context(ProcessCluster(self.folder, {}))
        for node in NODES:
            nodes.start_node(node, self.build.launcher)
        return nodes

    @cached_property
    def postgres(self) -> Postgres:
        return Postgres(self, self.folder / "postgres.log", self.nodes.reserve_port())

    @cached_property
    def kafka(self) -> Kafka:
        return Kafka(self, self.folder, self.build, self._two_ports())

    @cached_property
    def flink(self) -> Flink:
        return Flink(self, self.folder, self.build, self._two_ports())

    @cached_property
    def model(self) -> Path:
        return self.enter_context(checksum_endpoint.serve(self.folder / "model"))

    def uri(self, node: str) -> str:
        return f"grpc://127.0.0.1:{self.nodes.ports[node]['flight']}"

    def restart_node(self, node: str) -> None:
        self.nodes.kill(node)
        self.nodes.start_node(node, self.build.launcher)
        self.nodes.await_ready()

    def _two_ports(self) -> list[int]:
        return [self.nodes.reserve_port() for _ in range(2)]
