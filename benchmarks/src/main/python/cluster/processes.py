"""The nodes and the client of a measurement, and what Linux counts of them."""

import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import time
import urllib.request

import kernels
from ann.errors import Refused

LAUNCHER = kernels.ROOT / "bin" / "vicinal"
# The first compiler only: the second would take the processors from the nodes.
CLUSTER_LOAD = ["-XX:TieredStopAtLevel=1", "io.vicinal.benchmarks.ClusterLoad"]
# A compiler thread that ended would take its counter with it.
# With the last flag, a node that waits for its turn does not collect garbage in the turn of another.
JAVA_OPTIONS = "-Xmx1g -XX:-UseDynamicNumberOfCompilerThreads -XX:MaxHeapFreeRatio=70"
# Without this option a node has no warm-up, whose searches would count as the measured work.
USUAL_WARM_UP = "--set=search.warm-up=30s"
REPLICAS = 3
IDLE_SECONDS = 0.03  # What an idle node may spend between two looks at it.
PATIENCE_SECONDS = 300
_HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def wait(what, condition, pause=0.1):
    end = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > end:
            raise Refused(f"waited {PATIENCE_SECONDS} s for {what}")
        time.sleep(pause)


def cpu_seconds(process):
    return _seconds(pathlib.Path(f"/proc/{process.pid}/stat").read_text())


def compiler_seconds(process):
    """The part of the JVM's compilers, which a node that has run for long does not have."""
    total = 0
    for thread in os.listdir(f"/proc/{process.pid}/task"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # Other threads end meanwhile.
            stat = pathlib.Path(f"/proc/{process.pid}/task/{thread}/stat").read_text()
            total += _seconds(stat) if " CompilerThre" in stat else 0
    return total


def wait_until_idle(node: "Node") -> None:
    """Waits until a node computes nothing, apart from the JVM's compilers."""
    seen = [0.0]

    def is_idle() -> bool:
        seen.append(cpu_seconds(node.process) - compiler_seconds(node.process))
        return seen[-1] - seen[-2] <= IDLE_SECONDS

    wait("the node to index the rows", is_idle, pause=0.5)


def _seconds(stat):
    user, system = stat.rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


class Meters:
    """Processor time and resident memory of some processes together, and of all that some others have started."""

    def __init__(self, pids, with_children):
        self.pids, self.parents = pids, with_children

    def cpu_seconds(self):
        return sum(map(_seconds, self._read("stat")))

    def forget_peak(self):
        for pid in self._all():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # Children end meanwhile.
                pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")

    def peak_bytes(self):
        return sum(1024 * int(peak) for status in self._read("status") for peak in re.findall(r"VmHWM:\s*(\d+)", status))

    def _read(self, name):
        return [text for pid in self._all() for text in _texts(pid, name)]

    def _all(self):
        return [*self.pids, *(child for parent in self.parents for child in _descendants(parent))]


def _texts(pid, pattern):
    texts = []
    for file in pathlib.Path(f"/proc/{pid}").glob(pattern):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # Threads and children end meanwhile.
            texts.append(file.read_text())
    return texts


def _descendants(parent):
    children = [int(stat.split()[0]) for stat in _texts("", "[0-9]*/stat") if int(stat.rpartition(")")[2].split()[1]) == parent]
    return children + [below for child in children for below in _descendants(child)]


def machine_cpu_seconds():
    """Of all processes, with what other machines on the same hardware took."""
    user, nice, system, _, _, irq, soft, steal = map(int, pathlib.Path("/proc/stat").read_text().split()[1:9])
    return (user + nice + system + irq + soft + steal) / os.sysconf("SC_CLK_TCK")


def loopback_bytes():
    return int(re.search(r"\blo:\s*(\d+)", pathlib.Path("/proc/net/dev").read_text())[1])


class Node:
    """A node as bin/vicinal starts it."""

    def __init__(self, name, folder, ports, launcher=LAUNCHER):
        self.launcher = launcher
        self.name, self.data, self.log = name, folder / name, folder / f"{name}.log"
        self.rest, self.flight, self.peer = ports
        self.options = []
        self.process = None

    def start(self):
        # An older build may not know the option.
        quiet = {"VICINAL__SEARCH__WARM_UP": "0s"} if self.launcher == LAUNCHER else {}
        with open(self.log, "a", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [self.launcher, "server", f"--data={self.data}", f"--port={self.rest}", f"--flight-port={self.flight}",
                 "--set=log.level=warn", *self.options],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={"VICINAL_JAVA_OPTS": JAVA_OPTIONS, **quiet, **os.environ})

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def await_ready(self):
        wait(f"node {self.name} to be ready; see {self.log}", self._is_ready)

    def _is_ready(self):
        if self.process.poll() is not None:
            raise Refused(f"node {self.name} ended with status {self.process.returncode}; see {self.log}")
        try:
            return bool(self.ask("/readyz"))
        except OSError:
            return False

    def ask(self, path, body=None):
        request = urllib.request.Request(f"http://127.0.0.1:{self.rest}{path}", body and json.dumps(body).encode(),
                                         {"Content-Type": "application/json"})
        with _HTTP.open(request, timeout=PATIENCE_SECONDS) as answer:
            return answer.read().decode()

    def status(self):
        return json.loads(self.ask("/v1/cluster"))

    def metric(self, name):
        """The sum over its labels."""
        values = re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.ask("/metrics"), re.MULTILINE)
        if not values:
            raise Refused(f"node {self.name} has no metric {name}")
        return sum(map(float, values))

    def shard_bytes(self):
        """Of the files of its shards, also those that are being copied; without logs."""
        total = 0
        for collection in self.data.glob("collection-*"):
            for folder, _, files in os.walk(collection):
                for file in files:
                    with contextlib.suppress(FileNotFoundError):  # The node renames and deletes meanwhile.
                        total += os.stat(os.path.join(folder, file)).st_size
        return total


@contextlib.contextmanager
def cluster(count, folder, launcher=LAUNCHER, options=()):
    """So many nodes that are ready. Their data goes with them, their logs stay."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with contextlib.ExitStack() as held:
        def free():
            return held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        nodes = [Node(name, folder, (free(), free(), free()), launcher) for name in "abcde"[:count]]
    members = ",".join(f"{node.name}=127.0.0.1:{node.peer}" for node in nodes)
    try:
        for node in nodes:
            if count > 1:
                node.options = [f"--set=cluster.node={node.name}", f"--set=cluster.members={members}",
                                f"--set=cluster.replicas={REPLICAS}"]
            node.options += options
            node.start()
        for node in nodes:
            node.await_ready()
        yield nodes
    finally:
        for node in nodes:
            node.kill()
            shutil.rmtree(node.data, ignore_errors=True)


class Client:
    """A main class of the benchmarks that reads commands, and answers each with a line of JSON."""

    def __init__(self, java, arguments, log):
        self.log = log
        with open(log, "w", encoding="utf-8") as errors:
            self.process = subprocess.Popen(
                [java, "--add-opens=java.base/java.nio=ALL-UNNAMED", "-Dio.netty.noUnsafe=false",
                 "-cp", kernels.classpath(), *map(str, arguments)],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True)

    def connect(self, nodes):
        self.run("connect", ",".join(f"grpc://127.0.0.1:{node.flight}" for node in nodes))

    def run(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        for line in self.process.stdout:
            if line.startswith("{"):
                return json.loads(line)
        raise Refused(f"the client ended during '{words[0]}'; see {self.log}")

    def close(self):
        self.process.kill()
        self.process.wait()
