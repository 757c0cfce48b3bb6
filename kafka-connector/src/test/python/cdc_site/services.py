"""Starts, kills and calls the site's processes."""

import json
import os
import signal
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

JAVA = str(Path(os.environ["JAVA_HOME"], "bin/java")) if os.environ.get("JAVA_HOME") else "java"
QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:+UnlockDiagnosticVMOptions",
               "-XX:-BytecodeVerificationRemote", "-XX:ReservedCodeCacheSize=240m",
               "-XX:MetaspaceSize=256m"]
PATIENCE_SECONDS = 600
POLL_SECONDS = 1
# The servers are on this machine, whatever proxy the environment names.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Service:
    """A process with its children. Its log has the output of all its starts."""

    def __init__(self, log: Path, environment: Mapping[str, object] | None = None) -> None:
        self.log = log
        self._environment = {name: str(value) for name, value in (environment or {}).items()}
        self._process: subprocess.Popen[bytes] | None = None
        self._logged_before = 0

    def start(self, command: Sequence[object], **options: Any) -> None:
        with self.log.open("ab") as output:
            self._logged_before = output.tell()
            self._process = subprocess.Popen(
                [str(word) for word in command],
                env={**os.environ, **self._environment},
                cwd=options.pop("cwd", self.log.parent),
                stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                start_new_session=True, **options)

    def has_ended(self) -> bool:
        return self._process is None or self._process.poll() is not None

    def output(self) -> str:
        """What it has logged since its last start."""
        return self.log.read_bytes()[self._logged_before:].decode(errors="replace")

    def require_running(self) -> None:
        assert not self.has_ended(), f"{self.log} ends with: {self.output()[-3000:]}"

    def await_until(self, what: str, condition: Callable[[], object]) -> None:
        """Waits for a condition, which may fail while the process does not listen yet."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            self.require_running()
            try:
                if found := condition():
                    return
            except OSError as error:
                found = error
            assert time.monotonic() < deadline, f"no {what}: {found}; see {self.log}"
            time.sleep(POLL_SECONDS)

    def kill(self, how: signal.Signals = signal.SIGKILL) -> None:
        if self._process is not None:
            # A process that has ended by itself may have left no child.
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, how)
            self._process.wait()
            self._process = None


def call(method: str, url: str, body: object = None, content_type: str = "application/json") -> Any:
    """Sends JSON or bytes, and returns the JSON of the response, if any."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"Content-Type": content_type}, method=method)
    try:
        with HTTP.open(request, timeout=PATIENCE_SECONDS) as response:
            return json.loads(response.read() or "null")
    except urllib.error.HTTPError as error:
        raise OSError(f"{method} {url}: {error.code} {error.read().decode()}") from error
