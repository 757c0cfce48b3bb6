"""Runs an image as an engine would, with bubblewrap: its user, a read-only root, process 1.

Each container shares the network of the tests.
"""

import json
import os
import re
import select
import signal
import subprocess
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import conda_forge

QUICK_START = (
    "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=512m"
    " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote")
PATIENCE = 300


@dataclass(frozen=True)
class Image:
    root: Path
    config: dict[str, Any]
    entries: list[tarfile.TarInfo]

    @classmethod
    def unpack(cls, file: Path, root: Path) -> Image:
        entries = []
        with tarfile.open(file) as layout:

            def blob(descriptor: dict[str, Any]) -> Any:
                return layout.extractfile(f"blobs/{descriptor['digest'].replace(':', '/')}")

            manifest = json.load(blob(json.load(layout.extractfile("index.json"))["manifests"][0]))
            for descriptor in manifest["layers"]:
                with tarfile.TarFile(fileobj=blob(descriptor), copybufsize=1 << 20) as layer:
                    layer.extractall(root)
                    entries += layer.getmembers()
            return cls(root, json.load(blob(manifest["config"]))["config"], entries)


@dataclass(frozen=True)
class Container:
    """`volume` is the only writable folder besides /tmp; `mounts` are read-only."""

    image: Image
    volume: Path
    mounts: dict[str, Path] = field(default_factory=dict)
    environment: dict[str, str] = field(default_factory=dict)

    def command(self, *words: str) -> list[str | Path]:
        config = self.image.config
        user, group = config["User"].split(":")
        [home] = config["Volumes"]
        self.volume.mkdir(exist_ok=True)
        command = [
            conda_forge.program("bwrap", "bubblewrap=0.11.1"),
            "--unshare-user", "--uid", user, "--gid", group, "--cap-drop", "ALL",
            "--unshare-pid", "--as-pid-1", "--die-with-parent", "--clearenv",
            "--unshare-uts", "--hostname", "localhost",
            "--ro-bind", self.image.root, "/", "--proc", "/proc", "--dev", "/dev",
            "--ro-bind", "/sys", "/sys", "--tmpfs", "/tmp", "--tmpfs", "/run",
            "--bind", self.volume, home, "--chdir", config["WorkingDir"]]
        for target, source in self.mounts.items():
            command += ["--ro-bind", source, target]
        variables = dict(each.split("=", 1) for each in config["Env"])
        variables |= {"VICINAL_JAVA_OPTS": QUICK_START, **self.environment}
        for name, value in variables.items():
            command += ["--setenv", name, value]
        return [*command, "--remount-ro", "/run", "--", *words]

    def run(self, *words: str) -> str:
        done = subprocess.run(
            self.command(*words), capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    @contextmanager
    def running(self, *words: str) -> Iterator[subprocess.Popen[str]]:
        """At the end, process 1 gets SIGTERM, and must exit with 0."""
        with subprocess.Popen(self.command(*words), stdout=subprocess.PIPE, text=True) as sandbox:
            try:
                yield sandbox
                os.kill(child_of(sandbox.pid), signal.SIGTERM)
                assert sandbox.wait(PATIENCE) == 0
            finally:
                sandbox.kill()

    @contextmanager
    def node(self, *flags: str) -> Iterator[tuple[str, str]]:
        """The image's own command, on free loopback ports: those of REST and Flight."""
        local = ["--port=0", "--flight-port=0"]
        local += ["--set=rest.host=127.0.0.1", "--set=flight.host=127.0.0.1"]
        config = self.image.config
        with self.running(*config["Entrypoint"], *config["Cmd"], *local, *flags) as sandbox:
            yield ports_of(sandbox)


def ports_of(node: subprocess.Popen[str]) -> tuple[str, str]:
    assert select.select([node.stdout], [], [], PATIENCE)[0], "the node did not start"
    ports = re.findall(r":(\d+),", node.stdout.readline())
    assert ports, "the node ended; its error stream says why"
    return ports[0], ports[1]


def child_of(parent: int) -> int:
    return int(subprocess.check_output(["ps", "-o", "pid=", "--ppid", str(parent)]))
