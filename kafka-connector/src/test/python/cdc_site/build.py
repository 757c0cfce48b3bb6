"""Finds the files of the build under test. The site's other programs are this checkout's."""

from dataclasses import dataclass
from pathlib import Path

from process_cluster import ROOT


@dataclass(frozen=True)
class Build:
    """A checkout that Maven has packaged."""

    home: Path = ROOT

    @property
    def launcher(self) -> Path:
        return self.home / "bin/vicinal"

    @property
    def connect_plugin(self) -> Path:
        return self.home / "kafka-connector/target/vicinal-kafka-plugin"

    def jar(self, module: str) -> Path:
        jars = (self.home / module / "target").glob("vicinal-*.jar")
        found = [jar for jar in jars if not jar.name.endswith("-tests.jar")]
        assert len(found) == 1, f"{module} of {self.home} has the jars {found}; expected one"
        return found[0]

    def embedder(self) -> list[Path]:
        return [self.jar("embedding"), *(self.home / "embedding/target/lib").glob("*.jar")]


def class_path(file: str) -> list[str]:
    """The jars that Maven has listed in a file of this checkout."""
    return (ROOT / file).read_text().strip().split(":")
