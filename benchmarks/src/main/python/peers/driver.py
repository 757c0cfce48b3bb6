"""The process of one system, which takes the commands of worker.py."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import kernels
from ann import wordnet
from ann.errors import Refused

from peers import data
from peers.meter import Meter
from peers.systems import EMBEDDED, System

# A compiler thread that ended would take its counter with it.
JAVA_OPTIONS = ["-Xmx2g", "-XX:-UseDynamicNumberOfCompilerThreads"]
# As bin/vicinal starts a node.
LAUNCHER_OPTIONS = [
    "--add-opens=java.base/java.nio=ALL-UNNAMED",
    "--add-modules=jdk.incubator.vector",
    "-XX:+UseTransparentHugePages",
    "-XX:G1HeapRegionSize=4m",
]
PEER_LOAD = "io.vicinal.benchmarks.peers.PeerLoad"


class Driver:
    """Builds or opens the system. The meter is of its server, or else of this process."""

    def __init__(self, system: System, process: subprocess.Popen[str], start: str) -> None:
        self.system, self._process = system, process
        self.meter = Meter(self.ask(start).get("server") or process.pid)

    def ask(self, *words: object) -> Any:
        print(*words, file=self._process.stdin, flush=True)
        for line in self._process.stdout or ():
            if line.startswith("{"):  # Libraries print other lines.
                return json.loads(line)
        raise Refused(f"{self.system.name} ended during '{words[0]}'; what it says is above")


@contextlib.contextmanager
def running(system: System, folder: pathlib.Path, size: int, start: str) -> Iterator[Driver]:
    """Ends when the system has closed its files."""
    environment = {"VICINAL_JAVA_OPTS": " ".join(JAVA_OPTIONS), **os.environ}
    environment["OPENBLAS_NUM_THREADS"] = "1"
    if system.store is None:
        java = [os.environ["BENCH_JAVA"], *LAUNCHER_OPTIONS]
        java += environment["VICINAL_JAVA_OPTS"].split()
        program = [*java, "-cp", kernels.classpath(), PEER_LOAD]
    else:
        program = [sys.executable, "-m", "peers.worker", system.store]
        if system.mode == EMBEDDED:
            environment["GLIBC_TUNABLES"] = "glibc.malloc.hugetlb=1"  # As the JVM has.
    command = [*program, *map(str, (folder, wordnet.VECTORS, data.PAYLOADS, size))]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment
    ) as process:
        yield Driver(system, process, start)
