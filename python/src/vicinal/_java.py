"""Makes the command that runs a node, without a shell. A test holds it to that of bin/vicinal."""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from vicinal._homes import homes
from vicinal.errors import InvalidInputError

_OLDEST = 17
# Below the wheel or an unpacked archive, and below a checkout.
_FOLDERS = ("lib/server", "server/target")
# Heaps for which G1's own size of regions is better.
_LARGE_OR_TINY_HEAP = re.compile(r"-Xmx([1-9][0-9]+[gG]|[1-4]?[0-9]{2}[mM])")


def server_command(java_options: Sequence[str]) -> list[str]:
    """What ``bin/vicinal server`` runs. The options follow those of ``VICINAL_JAVA_OPTS``."""
    java, version, runtime = _find_java()
    folder = _jar_folder()
    chosen = [*os.environ.get("VICINAL_JAVA_OPTS", "").split(), *java_options]
    flags = [
        "--add-opens=java.base/java.nio=ALL-UNNAMED",
        "--enable-native-access=ALL-UNNAMED",
        "-Dio.netty.noUnsafe=false",
        "-Dio.netty.leakDetection.level=disabled",
    ]
    home = folder.parents[1]
    for store in ("azure", "gcs"):
        module = home / "lib" / store
        if not module.is_dir():
            module = home / "stores" / store / "target"
        flags.append(f"-Dvicinal.store.{store}={module}")
    if version >= 23:
        flags.append("--sun-misc-unsafe-memory-access=allow")
    archive = folder / f"classes-{runtime}.jsa"
    if _is_current(archive):
        flags += [f"-XX:SharedArchiveFile={archive}", "-Xlog:cds*=off"]
        if version >= 25:
            flags.append("-Xlog:aot*=off")
    flags.append("--add-modules=jdk.incubator.vector")
    if sys.platform == "linux":
        flags.append("-XX:+UseTransparentHugePages")
    if not any(map(_LARGE_OR_TINY_HEAP.match, chosen)):
        flags.append("-XX:G1HeapRegionSize=4m")
    class_path = os.pathsep.join([str(folder / "*"), str(folder / "lib" / "*")])
    return [java, *flags, *chosen, "-cp", class_path, "io.vicinal.server.cli.Vicinal", "server"]


def _is_current(archive: Path) -> bool:
    """Whether ``vicinal archive-classes`` has run since the jars beside it were written."""
    jars = [*archive.parent.glob("*.jar"), *archive.parent.glob("lib/*.jar")]
    return os.access(archive, os.R_OK) and all(
        jar.stat().st_mtime <= archive.stat().st_mtime for jar in jars
    )


def _find_java() -> tuple[str, int, str]:
    """The program, its version's number, and its exact build."""
    if java := os.environ.get("VICINAL_JAVA"):
        source = "VICINAL_JAVA"
    elif home := os.environ.get("JAVA_HOME"):
        java, source = os.path.join(home, "bin", "java"), "JAVA_HOME"
    elif java := shutil.which("java"):
        source = "PATH"
    else:
        raise _refusal("there is no java on the PATH", "JAVA_HOME")
    found = f"{java!r} (from {source})"
    variable = "JAVA_HOME" if source == "PATH" else source
    try:
        said = subprocess.run(
            [java, "-XshowSettings:properties", "-version"],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            check=False,
        ).stdout.decode(errors="replace")
    except OSError as error:
        raise _refusal(f"{found} cannot be run ({error.strerror})", variable) from None
    version = re.search(r"java\.specification\.version = (?:1\.)?(\d+)", said)
    if not version:
        answer = " ".join(said.split())
        raise _refusal(f"{found} gives no version, but {answer[:200]!r}", variable)
    if int(version[1]) < _OLDEST:
        raise _refusal(f"{found} is Java {version[1]}", variable)
    runtime = re.search(r"java\.runtime\.version = (\S+)", said)
    return java, int(version[1]), runtime[1] if runtime else ""


def _refusal(reason: str, variable: str) -> InvalidInputError:
    return InvalidInputError(
        f"Cannot start a local node: {reason}; install Java {_OLDEST} or newer,"
        f" and point {variable} at it",
        "INVALID_CONFIGURATION",
    )


def _jar_folder() -> Path:
    searched = homes("vicinal_node")
    for folder in (home / below for home in searched for below in _FOLDERS):
        if any(folder.glob("vicinal-server-*.jar")):
            return folder
    raise InvalidInputError(
        f"Cannot start a local node: its jars are not in {', '.join(map(str, searched))};"
        " install a release's wheel vicinal_node, or set VICINAL_HOME to an unpacked archive"
        " or to a checkout in which './mvnw package -DskipTests' has run",
        "INVALID_CONFIGURATION",
    )
