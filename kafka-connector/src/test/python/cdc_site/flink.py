"""A standalone session cluster of Flink with its default memory, started by Flink's own scripts."""

import io
import os
import re
import shutil
import subprocess
import zipfile
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

import yaml
from process_cluster import ROOT

from cdc_site.build import Build, class_path
from cdc_site.services import QUICK_START, Service, call

# It stands in for Flink's SQL client, a part of which PyPI lacks.
STATEMENTS = "io.vicinal.flink.trial.SqlStatements"
KAFKA_JARS = re.compile(r"/(flink-connector-kafka|kafka-clients|jackson-[a-z0-9-]+)-[\d.-]+\.jar")


def install_flink() -> Path:
    version = re.findall(r"<flink\.version>(.+?)<", (ROOT / "pom.xml").read_text("utf-8"))[0]
    home = ROOT / f"flink-connector/target/flink-{version}"
    script = ROOT / "flink-connector/src/test/scripts/flink-home"
    subprocess.run([script, version, home], check=True)
    return home


class Flink:
    """Has the jars in `lib/`, as the manual says. Starts the cluster, and does not wait for it."""

    def __init__(self, stack: ExitStack, folder: Path, build: Build, ports: list[int]) -> None:
        self._home = install_flink()
        self._folder = folder / "flink"
        self._rest = f"http://127.0.0.1:{ports[0]}"
        self._jar = ""
        lib = self._folder / "lib"
        lib.mkdir(parents=True)
        kafka = filter(KAFKA_JARS.search, class_path("flink-connector/target/test-classpath.txt"))
        ours = [build.jar("flink-connector"), *build.embedder()]
        for jar in (*self._home.glob("lib/*.jar"), *map(Path, kafka), *ours):
            if not (lib / jar.name).exists():
                (lib / jar.name).symlink_to(jar)
        self._configure(ports)
        places = {f"FLINK_{name.upper()}_DIR": self._folder / name
                  for name in ("lib", "conf", "log", "pid", "plugins")}
        # Flink's scripts do not start on Java 25.
        places["JAVA_HOME"] = Path(os.environ["JAVA17_HOME"])
        (self._folder / "plugins").mkdir()
        self._job_manager = Service(folder / "jobmanager.log", places)
        self.task_manager = Service(folder / "taskmanager.log", places)
        stack.callback(self._job_manager.kill)
        stack.callback(self.task_manager.kill)
        self._job_manager.start([self._home / "bin/jobmanager.sh", "start-foreground"])
        self.restart_task_manager()

    def _configure(self, ports: list[int]) -> None:
        file = shutil.copytree(self._home / "conf", self._folder / "conf") / "config.yaml"
        settings = yaml.safe_load(file.read_text("utf-8"))
        settings["env"]["java"]["opts"]["all"] += " " + " ".join(QUICK_START)
        settings["jobmanager"]["rpc"] = {"address": "127.0.0.1", "port": ports[1]}
        settings["jobmanager"]["bind-host"] = "127.0.0.1"
        settings["taskmanager"] |= {
            "host": "127.0.0.1", "bind-host": "127.0.0.1", "numberOfTaskSlots": 2}
        settings["rest"] = {"address": "127.0.0.1", "bind-address": "127.0.0.1", "port": ports[0]}
        settings |= {
            "io.tmp.dirs": str(self._folder),
            "web.tmpdir": str(self._folder),
            # A dead TaskManager refuses two heartbeats, and a busy machine is waited for.
            "heartbeat.interval": "1 s",
            "pekko.ask.timeout": "2 min",
            "cluster.registration.error-delay": "500 ms",
            "cluster.registration.max-timeout": "2 s",
            "execution.checkpointing.interval": "2 s",
            "execution.checkpointing.dir": (self._folder / "checkpoints").as_uri(),
            "execution.checkpointing.externalized-checkpoint-retention": "RETAIN_ON_CANCELLATION",
        }
        file.write_text(yaml.safe_dump(settings, width=10_000))

    def restart_task_manager(self) -> None:
        self.task_manager.kill()
        self.task_manager.start([self._home / "bin/taskmanager.sh", "start-foreground"])

    def submit(self, statements: Sequence[str], checkpoint: Path | None) -> str:
        """Runs SQL whose last statement starts a job, and returns the job's id."""
        self._jar = self._jar or self._upload()
        request = {"entryClass": STATEMENTS, "programArgsList": statements}
        if checkpoint:
            request["savepointPath"] = checkpoint.as_uri()
        return call("POST", f"{self._rest}/jars/{self._jar}/run", request)["jobid"]

    def _upload(self) -> str:
        self._job_manager.await_until(
            "TaskManager", lambda: call("GET", f"{self._rest}/overview")["taskmanagers"])
        name = STATEMENTS.replace(".", "/") + ".class"
        with zipfile.ZipFile(jar := io.BytesIO(), "w") as archive:
            archive.write(ROOT / "flink-connector/target/test-classes" / name, name)
        form = (b'--end-of-jar\r\nContent-Disposition: form-data; name="jar"; filename="sql.jar"'
                b"\r\n\r\n" + jar.getvalue() + b"\r\n--end-of-jar--\r\n")
        uploaded = call(
            "POST", f"{self._rest}/jars/upload", form, "multipart/form-data; boundary=end-of-jar")
        return Path(uploaded["filename"]).name

    def failures(self, job: str) -> list[str]:
        """The stack traces of a job's last failures. Flink restarts it after each."""
        history = call("GET", f"{self._rest}/jobs/{job}/exceptions")["exceptionHistory"]
        return [entry["stacktrace"] for entry in history["entries"]]

    def cancel(self, job: str) -> Path | None:
        """Ends a job, and returns the last checkpoint that it has completed."""
        url = f"{self._rest}/jobs/{job}"
        if call("GET", url)["state"] != "FAILED":
            call("PATCH", url)
        self._job_manager.await_until(
            "end of a job", lambda: call("GET", url)["state"] in ("CANCELED", "FAILED"))
        complete = self._folder.glob(f"checkpoints/{job}/chk-*/_metadata")
        return max((file.parent for file in complete), default=None,
                   key=lambda checkpoint: int(checkpoint.name.removeprefix("chk-")))
