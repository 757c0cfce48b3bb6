"""PostgreSQL from conda-forge, with logical decoding."""

import os
import pwd
import signal
import subprocess
import tempfile
from contextlib import ExitStack
from pathlib import Path

import conda_forge

from cdc_site.services import Service

PACKAGE = "postgresql=18.6"


class Postgres:
    """A server on a loopback port, which trusts the user `postgres`."""

    def __init__(self, stack: ExitStack, log: Path, port: int) -> None:
        self.port = port
        self._home = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="vicinal-site-")))
        self._account = {}
        caches = None
        if os.geteuid() == 0:
            # PostgreSQL refuses to run as root, and another user may not enter root's home.
            nobody = pwd.getpwnam("nobody")
            self._account = {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
            os.chown(self._home, nobody.pw_uid, nobody.pw_gid)
            caches = Path("/var/cache")
        self._programs = conda_forge.program("postgres", PACKAGE, caches).parent
        subprocess.run(
            [self._programs / "initdb", "--pgdata=data", "--username=postgres", "--auth=trust",
             "--encoding=UTF8", "--no-locale", "--no-sync"],
            cwd=self._home, stdout=subprocess.DEVNULL, check=True, **self._account)
        self._server = Service(log)
        # Its children leave the process group. This signal has it end them at once.
        stack.callback(self._server.kill, signal.SIGQUIT)
        self._start()

    def _start(self) -> None:
        self._server.start(
            [self._programs / "postgres", "-Ddata", f"--port={self.port}", "--wal_level=logical",
             "--listen_addresses=127.0.0.1", "--unix_socket_directories=", "--fsync=off",
             "--timezone=GMT", "--log_timezone=GMT"],
            cwd=self._home, **self._account)
        self._server.await_until("PostgreSQL", lambda: self.sql("SELECT 1"))

    def restart(self) -> None:
        """Stops it as a crash would, so that it recovers from its log."""
        self._server.kill(signal.SIGQUIT)
        self._start()

    def sql(self, statements: str) -> str:
        """Runs each statement in a transaction of its own, and returns what they print."""
        done = subprocess.run(
            [self._programs / "psql", "-XqAt", "--set=ON_ERROR_STOP=1",
             f"postgresql://postgres@127.0.0.1:{self.port}/postgres?client_encoding=UTF8"],
            input=statements, capture_output=True, encoding="utf-8", check=False)
        if done.returncode != 0:
            raise OSError(done.stderr)
        return done.stdout
