"""Ways to end a process at a chosen point of a job, none of which the connector knows of."""

import os
import select
import signal
import socket
import threading
from contextlib import suppress
from pathlib import Path


def executor():
    """The process id of the JVM whose Python worker this is; on Linux."""
    pid = os.getpid()
    while Path(f"/proc/{pid}/comm").read_text().strip() != "java":
        pid = int(Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[1])
    return pid


class Killer:
    """Kills a process, once, when the row of an id passes: the given one, or else the executor."""

    def __init__(self, folder, at_id, pid=None):
        self.folder, self.at_id, self.pid = folder, at_id, pid

    def within(self, frame):
        """The same rows, by way of this."""
        return frame.mapInArrow(self._passing, frame.schema)

    @property
    def has_killed(self):
        return (self.folder / "killed").exists()

    def _passing(self, batches):
        for batch in batches:
            yield batch
            if not self.has_killed and self.at_id in batch["id"].to_pylist():
                (self.folder / "killed").touch()
                os.kill(self.pid or executor(), signal.SIGKILL)


class Proxy:
    """Stands before a node; a subclass says what passes."""

    def __init__(self, node_port):
        self.node_port = node_port
        self.sprung = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.uri = f"grpc://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def passes_request(self, data):
        return True

    def passes_answer(self, data):
        return True

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _accept(self):
        with suppress(OSError):  # until it is closed
            while True:
                threading.Thread(
                    target=self._serve, args=self.listener.accept()[:1], daemon=True).start()

    def _serve(self, client):
        """Until either side is gone, which the other then notices."""
        with suppress(ConnectionError), client, socket.socket() as node:
            node.connect(("127.0.0.1", self.node_port))
            ways = {client: (node, self.passes_request), node: (client, self.passes_answer)}
            while True:
                for source in select.select(list(ways), [], [])[0]:
                    target, passes = ways[source]
                    if not (data := source.recv(1 << 12)):
                        return
                    if passes(data):
                        target.sendall(data)


class AnswerTrap(Proxy):
    """Kills a node, once, when it has answered so many bytes, and breaks off that answer."""

    def __init__(self, node, after_bytes):
        self.node, self.left = node, after_bytes
        super().__init__(node.port)

    def passes_answer(self, data):
        self.left -= len(data)
        if self.left < 0 and not self.sprung.is_set():
            self.sprung.set()
            os.kill(self.node.pid, signal.SIGKILL)
            raise ConnectionResetError
        return True


class CommitTrap(Proxy):
    """Lets a client hear nothing more once it has sent a commit, which it `delivers` or not."""

    COMMIT = b"commit-parts"

    def __init__(self, node, *, delivers):
        self.delivers, self.seen = delivers, b""
        super().__init__(node.port)

    def passes_request(self, data):
        self.seen = self.seen[-len(self.COMMIT):] + data
        if self.COMMIT in self.seen:
            self.sprung.set()
        return self.delivers or not self.sprung.is_set()

    def passes_answer(self, data):
        return not self.sprung.is_set()
