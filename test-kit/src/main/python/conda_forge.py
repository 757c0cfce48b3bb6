"""Programs from conda-forge for the tests of every module.

As a program, `conda_forge.py NAME PACKAGE` prints the folder that has the program.
"""

import asyncio
import fcntl
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path


def program(name: str, package: str, caches: Path | None = None) -> Path:
    """The path of a program, as in `program("prometheus", "prometheus=2.34.0")`.

    The package is installed once for all checkouts, below `caches` or else the user's cache.
    """
    if not re.fullmatch(r"[\w.-]+=[\w.]+", package):
        raise ValueError(f"the package is '{package}'; expected NAME=VERSION")
    caches = caches or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    cache = caches / "vicinal/conda-forge"
    cache.mkdir(parents=True, exist_ok=True)
    prefix = cache / package.replace("=", "-")
    # An environment holds its own path, so it cannot be built aside and renamed.
    complete = prefix / ".complete"
    with (cache / f"{prefix.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            _install(package.replace("=", "=="), prefix)
            complete.touch()
    path = prefix / "bin" / name
    if not path.exists():
        raise FileNotFoundError(f"{package} has no program '{name}' in {path.parent}")
    return path


def _install(specification: str, prefix: Path) -> None:
    if prefix.exists():
        shutil.rmtree(prefix)
    # micromamba comes first, since it knows the user's mirrors.
    if shutil.which("micromamba"):
        subprocess.run(
            ["micromamba", "create", "--yes", "--quiet", "--prefix", prefix,
             "--override-channels", "--channel", "conda-forge", specification],
            stdout=subprocess.DEVNULL, check=True)
    else:
        asyncio.run(_install_with_rattler(specification, prefix))


async def _install_with_rattler(specification: str, prefix: Path) -> None:
    import rattler

    machine = rattler.VirtualPackage.detect()
    packages = await rattler.solve(["conda-forge"], [specification], virtual_packages=machine)
    await rattler.install(packages, target_prefix=prefix, show_progress=False)


if __name__ == "__main__":
    print(program(sys.argv[1], sys.argv[2]).parent)
