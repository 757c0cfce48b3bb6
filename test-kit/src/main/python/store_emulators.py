"""Emulators of Azure Blob Storage and Google Cloud Storage, for the tests of every module.

As a program, `store_emulators.py azure|gcs PORT FOLDER` becomes an emulator on that loopback port.
"""

import fcntl
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import conda_forge

AZURITE = "azurite@3.35.0"
GCS_EMULATOR = "gcp-storage-emulator==2026.7.19"
# Azurite has this account, and Google's emulator has a bucket of this name.
NAME = "lake"
AZURE_KEY = "dGVzdC1zZWNyZXQ="


def _installed(package: str, install: Callable[[Path], object]) -> Path:
    """The folder of a package, which is installed once for all checkouts."""
    caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    folder = caches / "vicinal/emulators" / package
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / ".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / ".complete").exists():
            install(folder)
            (folder / ".complete").touch()
    return folder


def _azurite(port: str, data: Path) -> list[str]:
    if not shutil.which("npm"):
        node = conda_forge.program("npm", "nodejs=26.10.0").parent
        os.environ["PATH"] = f"{node}{os.pathsep}{os.environ['PATH']}"
    npm = ["npm", "install", AZURITE, "--ignore-scripts", "--no-audit", "--no-fund", "--silent"]
    folder = _installed(AZURITE, lambda to: subprocess.run([*npm, f"--prefix={to}"], check=True))
    os.environ["AZURITE_ACCOUNTS"] = f"{NAME}:{AZURE_KEY}"
    return [
        str(folder / "node_modules/.bin/azurite-blob"), "--blobHost", "127.0.0.1",
        "--blobPort", port, "--location", str(data), "--silent", "--disableTelemetry",
        "--skipApiVersionCheck"]


def _gcs_emulator(port: str, data: Path) -> list[str]:
    def install(folder: Path) -> None:
        subprocess.run([sys.executable, "-m", "venv", folder], check=True)
        subprocess.run([folder / "bin/pip", "install", "--quiet", GCS_EMULATOR], check=True)

    folder = _installed(GCS_EMULATOR.replace("==", "-"), install)
    return [
        str(folder / "bin/gcp-storage-emulator"), "--data-dir", str(data), "start",
        "--host", "127.0.0.1", "--port", port, "--default-bucket", NAME, "--in-memory"]


if __name__ == "__main__":
    command = {"azure": _azurite, "gcs": _gcs_emulator}[sys.argv[1]](sys.argv[2], Path(sys.argv[3]))
    os.execv(command[0], command)
