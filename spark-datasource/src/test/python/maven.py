"""Jars from Maven Central."""

import subprocess
from pathlib import Path

from processes import ROOT


def maven_jars(artifacts: list[str], folder: Path) -> list[Path]:
    jars = [folder / "{1}-{2}.jar".format(*artifact.split(":")) for artifact in artifacts]
    for artifact, jar in zip(artifacts, jars, strict=True):
        if not jar.exists():
            subprocess.run(
                ["./mvnw", "--quiet", "--non-recursive", "dependency:copy",
                 f"-Dartifact={artifact}", f"-DoutputDirectory={folder}"], cwd=ROOT, check=True)
    return jars
