"""Programs from conda-forge for the Python tests of every module."""

import fcntl
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest


def program(name: str, package: str) -> Path:
    """The path of a program, as in `program("prometheus", "prometheus=2.34.0")`.

    The package is installed once for all checkouts, in the user's cache. If that takes micromamba
    and there is none, the calling test is skipped, or fails if the variable CI is set.
    """
    if not re.fullmatch(r"[\w.-]+=[\w.]+", package):
        raise ValueError(f"the package is '{package}'; expected NAME=VERSION")
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "vicinal/conda-forge"
    cache.mkdir(parents=True, exist_ok=True)
    prefix = cache / package.replace("=", "-")
    # An environment holds its own path, so it cannot be built aside and renamed.
    complete = prefix / ".complete"
    with (cache / f"{prefix.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            _install(package, prefix)
            complete.touch()
    path = prefix / "bin" / name
    if not path.exists():
        raise FileNotFoundError(f"{package} has no program '{name}' in {path.parent}")
    return path


def _install(package: str, prefix: Path) -> None:
    if not shutil.which("micromamba"):
        reason = f"needs micromamba on the PATH, to install {package}"
        if "CI" in os.environ:
            pytest.fail(reason)
        pytest.skip(reason)
    if prefix.exists():
        shutil.rmtree(prefix)
    subprocess.run(
        ["micromamba", "create", "--yes", "--quiet", "--prefix", prefix,
         "--override-channels", "--channel", "conda-forge", package.replace("=", "==")],
        check=True)
