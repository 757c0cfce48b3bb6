"""Three nodes with TLS and keys, and a Prometheus that is configured as the manual says."""

import json
import os
import re
import secrets
import socket
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import vicinal
import yaml
from monitoring_files import ROOT, RULES

QUICK_JVM = "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"


def await_value(read: Callable[[], object], expected: object) -> None:
    deadline = time.monotonic() + 240
    while True:
        try:
            found = read()
        except OSError as not_listening:
            found = not_listening
        if found == expected:
            return
        assert time.monotonic() < deadline, f"{found}; expected {expected}"
        time.sleep(1)


class MonitoredCluster(ExitStack):
    def __init__(self, folder: Path) -> None:
        super().__init__()
        self._folder = folder
        self._key = secrets.token_hex(32)
        self._certificate = folder / "node.pem"
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._ports = {
            node: {use: self._reserve_port() for use in ("rest", "flight", "raft")}
            for node in "abc"
        }
        self._prometheus = f"127.0.0.1:{self._reserve_port()}"

    def start(self, prometheus: Path) -> None:
        (self._folder / "admin-key").write_text(self._key)
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90",
             "-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1",
             "-keyout", self._folder / "key.pem", "-out", self._certificate],
            check=True, capture_output=True)
        for node in self._ports:
            self.start_node(node)
        await_value(lambda: {self.rest("/readyz", node=each) for each in self._ports}, {"ready\n"})
        self._start_prometheus(prometheus)

    def start_node(self, node: str) -> None:
        backups = self._folder / f"backups-{node}"
        backups.mkdir(exist_ok=True)
        members = (f"{name}=127.0.0.1:{ports['raft']}" for name, ports in self._ports.items())
        settings = {
            "data.directory": self._folder / node,
            "backups.directory": backups,
            "rest.port": self._ports[node]["rest"],
            "flight.port": self._ports[node]["flight"],
            "cluster.node": node,
            "cluster.members": ",".join(members),
            "access.admin-key-file": self._folder / "admin-key",
            "tls.certificate": self._certificate,
            "tls.key": self._folder / "key.pem",
            "log.format": "ecs",
            "log.slow-search": "0s",
        }
        options = [f"--set={key}={value}" for key, value in settings.items()]
        self._run(node, ROOT / "bin/vicinal", "server", *options)

    def kill(self, node: str) -> None:
        self._processes[node].kill()

    def instance(self, node: str) -> str:
        return f"127.0.0.1:{self._ports[node]['rest']}"

    def connect(self) -> vicinal.Database:
        uri = f"grpc+tls://127.0.0.1:{self._ports['a']['flight']}?authorities={self._certificate}"
        return vicinal.connect(uri, api_key=self._key, timeout=120, retry_for=120)

    def rest(self, path: str, body: object = None, node: str = "a") -> str:
        request = urllib.request.Request(
            f"https://{self.instance(node)}{path}",
            None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {self._key}"},
        )
        trust = ssl.create_default_context(cafile=self._certificate)
        with urllib.request.urlopen(request, context=trust, timeout=120) as answer:
            return answer.read().decode()

    def log(self, node: str) -> list[dict[str, Any]]:
        text = (self._folder / f"{node}.log").read_text()
        return [json.loads(line) for line in re.findall(r"(?m)^({.*)\n", text)]

    def api(self, path: str, **parameters: str) -> Any:
        url = f"http://{self._prometheus}/api/v1/{path}?{urlencode(parameters)}"
        with urllib.request.urlopen(url, timeout=120) as answer:
            return json.load(answer)["data"]

    def values(self, query: str) -> list[float]:
        samples = self.api("query", query=query)["result"]
        return [float(each["value"][1]) for each in samples if each["value"][1] != "NaN"]

    def _start_prometheus(self, program: Path) -> None:
        key = self.rest("/v1/keys", {"name": "prometheus", "role": "read", "expiresIn": "P30D"})
        (self._folder / "read-key").write_text(json.loads(key)["key"])
        manual = (ROOT / "docs/operations/monitoring.md").read_text("utf-8")
        [example] = re.findall(r"(?ms)^```yaml\n(# prometheus.yml.*?)^```", manual)
        config = yaml.safe_load(example)
        config["global"] = {"scrape_interval": "5s", "evaluation_interval": "5s"}
        config["rule_files"] = [str(RULES)]
        [job] = config["scrape_configs"]
        job["authorization"]["credentials_file"] = str(self._folder / "read-key")
        job["tls_config"]["ca_file"] = str(self._certificate)
        job["static_configs"][0]["targets"] = [self.instance(node) for node in self._ports]
        (self._folder / "prometheus.yml").write_text(json.dumps(config))
        self._run("prometheus", program, f"--web.listen-address={self._prometheus}")

    def _run(self, name: str, *command: str | Path) -> None:
        environment = {**os.environ, "VICINAL_JAVA_OPTS": QUICK_JVM}
        with (self._folder / f"{name}.log").open("a") as log:
            process = subprocess.Popen(
                command, cwd=self._folder, env=environment, stdout=log, stderr=log)
        self._processes[name] = self.enter_context(process)
        self.callback(process.kill)

    def _reserve_port(self) -> int:
        """Linux gives a bound port to nobody else, yet lets a server listen on it."""
        holder = self.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()[1]
