"""Runs Maven on a clean copy of a commit, so that nothing else of a checkout reaches a release."""

import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from .archive import PROGRAMS

# The modules with a Java API that are not shaded, and what they depend on.
LIBRARIES = (
    "api", "arrow", "client", "core", "embedding", "formats", "kafka-connector", "protocol", "simd",
    "integrations/langchain4j", "integrations/mapping", "integrations/spring-ai",
)
# Each has a module for every release of its engine, in a folder such as 3.5.
CONNECTORS = ("flink-connector", "spark-datasource")


class BuildError(Exception):
    """What keeps a release from being built, for its user."""


@dataclass(frozen=True)
class Module:
    folder: Path
    artifact: str
    version: str

    @property
    def target(self) -> Path:
        return self.folder / "target"

    def file_name(self, ending: str) -> str:
        return f"{self.artifact}-{self.version}{ending}"

    def dependencies(self) -> list[Path]:
        """The jars that it needs at run time."""
        entries = (self.target / "release-classpath.txt").read_text("utf-8").split(os.pathsep)
        return [Path(entry) for entry in entries if entry]


@dataclass(frozen=True)
class Build:
    """A tree of sources at a version. `time` is the commit's, in seconds since 1970."""

    root: Path
    version: str
    time: int

    @classmethod
    def run(cls, checkout: Path, version: str, root: Path) -> "Build":
        """Builds HEAD of a checkout in the new folder `root`."""
        build = cls(root, version, int(_git(checkout, "log", "-1", "--format=%ct")))
        if _git(checkout, "status", "--porcelain"):
            print("bin/release: changes that are not committed are left out", file=sys.stderr)
        root.mkdir(parents=True)
        sources = _git(checkout, "-c", "tar.umask=022", "archive", "HEAD")
        subprocess.run(["tar", "-xf", "-", "-C", root], input=sources, check=True)
        build._set_version()
        build._package()
        return build

    def module(self, folder: str | Path) -> Module:
        return Module(self.root / folder, _of_pom(self.root / folder, "artifactId"), self.version)

    def libraries(self) -> list[Module]:
        return [self.module(folder) for folder in LIBRARIES]

    def connectors(self) -> list[Module]:
        releases = [each for name in CONNECTORS for each in self.root.glob(f"{name}/[0-9]*")]
        return [*map(self.module, CONNECTORS), *map(self.module, sorted(releases))]

    def _set_version(self) -> None:
        old = f"<version>{_of_pom(self.root, 'version')}</version>"
        for pom in self.root.rglob("pom.xml"):
            text = pom.read_text("utf-8").replace(old, f"<version>{self.version}</version>")
            pom.write_text(text, "utf-8")

    def _package(self) -> None:
        modules = [*map(self.module, PROGRAMS.values()), *self.libraries(), *self.connectors()]
        command = [
            "./mvnw", "--batch-mode", "--no-transfer-progress", "-Pengines,release",
            "package", "org.cyclonedx:cyclonedx-maven-plugin:makeAggregateBom",
            f"-Dproject.build.outputTimestamp={self.time}",
            "--also-make", "--projects", ",".join(f":{module.artifact}" for module in modules),
        ]
        log = self.root / "build.log"
        print(f"bin/release: building, which takes minutes; see {log}", file=sys.stderr)
        with log.open("wb") as out:
            if subprocess.call(command, cwd=self.root, stdout=out, stderr=out):
                raise BuildError(f"the build failed; {log} says why")


def _of_pom(folder: Path, element: str) -> str:
    return ElementTree.parse(folder / "pom.xml").findtext(f"{{*}}{element}", "")


def _git(checkout: Path, *arguments: str) -> bytes:
    if not (checkout / ".git").exists():
        raise BuildError(f"{checkout} has no .git; expected a clone of the repository")
    return subprocess.check_output(["git", "-C", checkout, *arguments])
