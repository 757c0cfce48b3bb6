"""The Python and the Java on which a release of PySpark runs."""

import fcntl
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import conda_forge
from processes import ROOT

REQUIREMENTS = ROOT / "bin/older-spark-requirements.txt"
# Earlier releases run neither on Java 25 nor with pandas 3.
FIRST_CURRENT = (4, 2)


@dataclass(frozen=True)
class Runtime:
    python: str
    variables: dict[str, str]


def of(version: str) -> Runtime:
    if tuple(map(int, version.split(".")[:2])) >= FIRST_CURRENT:
        return Runtime(sys.executable, {})
    if "JAVA17_HOME" not in os.environ:
        raise LookupError(f"PySpark {version} needs Java 17; set JAVA17_HOME, as bin/test does")
    return Runtime(str(_older_python()), {"JAVA_HOME": os.environ["JAVA17_HOME"]})


def _older_python() -> Path:
    venv = ROOT / "target/older-spark-venv"
    installed = venv / "requirements.txt"
    wanted = REQUIREMENTS.read_text("utf-8")
    venv.parent.mkdir(exist_ok=True)
    with venv.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not installed.exists() or installed.read_text("utf-8") != wanted:
            python = conda_forge.program("python3.11", "python=3.11.17")
            subprocess.run([python, "-m", "venv", "--clear", venv], check=True)
            install = ["install", "--quiet", "--no-compile", "-r", REQUIREMENTS]
            subprocess.run([venv / "bin/pip", *install], check=True)
            installed.write_text(wanted, "utf-8")
    return venv / "bin/python"
