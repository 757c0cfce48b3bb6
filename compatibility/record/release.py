"""The processes of the release that is recorded."""

import json
import os
import re
import struct
import subprocess
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
READY = re.compile(r"vicinal \S+ is ready: REST (\S+), Flight (\S+), data ")
QUICK_START = "-XX:TieredStopAtLevel=1"

# Staged transactions and the positions of streams expire within a month. They last for the tests
# of later releases because the nodes that write them have a clock that is this far ahead.
CLOCK_AHEAD_SECONDS = 100 * 365 * 86_400


@dataclass
class Node:
    """A running node."""

    rest: str
    flight: str
    api_key: str | None = None

    def request(self, path: str, body: object = None, method: str | None = None) -> Any:
        """Returns the response. By default it posts the body, or gets the path without one."""
        data = None if body is None else json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {self.api_key}"} if self.api_key else {}
        request = urllib.request.Request(self.rest + path, data, headers, method=method)
        with urllib.request.urlopen(request, timeout=300) as response:
            return json.loads(response.read() or "null")


class Release:
    """A checkout that is built."""

    def __init__(self, checkout: Path, work: Path) -> None:
        self.checkout = checkout
        source = ROOT / "server/src/test/resources/io/vicinal/server/chaos/machine.c"
        library, control = work / "machine.so", work / "machine.control"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
        control.write_bytes(struct.pack("4q", 0, 0, CLOCK_AHEAD_SECONDS, 0))
        self._clock_ahead = {"LD_PRELOAD": str(library), "CHAOS_CONTROL": str(control)}

    @contextmanager
    def node(self, data: Path, *settings: str, clock_ahead: bool = True) -> Iterator[Node]:
        """Runs a node, and kills it in the end: an orderly stop would seal its last writes."""
        command = [str(self.checkout / "bin" / "vicinal"), "server", "--data", str(data)]
        for setting in ("rest.port=0", "flight.port=0", "log.level=warn", *settings):
            command += ["--set", setting]
        environment = os.environ | {"VICINAL_JAVA_OPTS": QUICK_START}
        environment |= self._clock_ahead if clock_ahead else {}
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, text=True, env=environment
        ) as process:
            try:
                line = process.stdout.readline() if process.stdout else ""
                ready = READY.match(line)
                if not ready:
                    raise RuntimeError(f"the node printed {line!r}; expected its addresses")
                yield Node(ready[1], ready[2])
            finally:
                process.kill()

    def run_java(self, source: str, *arguments: str) -> None:
        """Runs a program of this folder on the jars of the release."""
        flags = [QUICK_START, "--add-opens=java.base/java.nio=ALL-UNNAMED"]
        target = self.checkout / "server" / "target"
        jars = f"{target}/*:{target}/lib/*"
        subprocess.run(["java", *flags, "-cp", jars, HERE / source, *arguments], check=True)
