"""The image's root file system: Vicinal, a trimmed Java runtime, and what they need of Debian."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

from .build import BuildError

USER = 10001
HOME = "var/lib/vicinal"
PROGRAMS = "opt/vicinal"

JAVA_MODULES = (
    "java.naming", "java.net.http", "java.sql", "jdk.httpserver", "jdk.incubator.vector",
    "jdk.management", "jdk.net", "jdk.unsupported",
    # Loaded as services: encodings of imports, elliptic curves, Kerberos, jars as folders.
    "jdk.charsets", "jdk.crypto.ec", "jdk.security.auth", "jdk.security.jgss", "jdk.zipfs",
    # The dictionary by which the analyzer `thai` finds words.
    "jdk.localedata",
    # Agents, JMX, thread dumps and flight recordings.
    "java.instrument", "jdk.jcmd", "jdk.jfr", "jdk.management.agent",
)
# The other half of a container's memory is for Arrow's buffers and the page cache. With one CPU
# or under 2 GB, the JVM would choose the serial collector, whose pauses cost Raft its leaders.
JAVA_OPTIONS = "-XX:MaxRAMPercentage=50 -XX:+AlwaysActAsServerClassMachine"
# For bin/vicinal, for the hooks of a pod, and for `kubectl cp`.
TOOLS = (
    "bash", "cat", "cp", "date", "dirname", "env", "grep", "ls", "mkdir", "readlink", "rm", "sed",
    "sleep", "tar",
)
# What the native libraries inside of jars link to, which ldd does not see.
LIBRARIES = (
    "libcrypt.so.1", "libdl.so.2", "libgcc_s.so.1", "libm.so.6", "libpthread.so.0", "librt.so.1",
    "libstdc++.so.6",
)
ETC = {
    "passwd": f"root:x:0:0::/:/bin/sh\nvicinal:x:{USER}:{USER}::/{HOME}:/bin/sh\n",
    "group": f"root:x:0:\nvicinal:x:{USER}:\n",
    "nsswitch.conf": "hosts: files dns\n",
    "hosts": "127.0.0.1 localhost\n",
    "resolv.conf": "",
}


def require_debian() -> None:
    if not shutil.which("dpkg-query"):
        raise BuildError("no dpkg-query; expected Debian or Ubuntu, or use deploy/image/Dockerfile")


def assemble(root: Path, archive: Path, jdk: Path) -> None:
    """Fills a new folder from a release archive, a JDK and this machine's packages."""
    _lay_out(root)
    _run("tar", "-xzf", archive, "--strip-components=1", "--no-same-owner", "-C", root / PROGRAMS)
    if not (root / PROGRAMS / "lib/server").is_dir():
        raise BuildError(f"{archive} has no lib/server; expected the archive of bin/release")
    _link_java(jdk, root / "opt/java")
    files = _system_files(root / "opt/java")
    _copy(files, root)
    _record_packages([*files, jdk / "bin/java"], root)


def owner(name: str) -> int:
    """The user and group of a path below the root."""
    return USER if name == HOME else 0


def set_owners(root: Path) -> None:
    """Gives the home to the image's user. Only root can; others get a folder that is all theirs."""
    if os.geteuid() == 0:
        os.chown(root / HOME, USER, USER)


def _lay_out(root: Path) -> None:
    for folder in (PROGRAMS, HOME, "dev", "etc/vicinal", "proc", "run", "sys", "tmp"):
        (root / folder).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)
    for folder in ("bin", "lib", "lib64"):
        (root / "usr" / folder).mkdir(parents=True)
        (root / folder).symlink_to(f"usr/{folder}")
    (root / "usr/bin/sh").symlink_to("bash")
    for name, content in ETC.items():
        (root / "etc" / name).write_text(content, "ascii")


def _link_java(jdk: Path, runtime: Path) -> None:
    _run(
        jdk / "bin/jlink", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC",
        "--add-modules", ",".join(JAVA_MODULES), f"--add-options={JAVA_OPTIONS}",
        # In JDK 25, this plugin writes a class that differs from run to run. Without the plugin,
        # a JVM needs about 0.15 s longer to start.
        "--disable-plugin=system-modules",
        "--include-locales=en,th", "--no-header-files", "--no-man-pages", "--output", runtime)
    # Debian keeps its current authorities outside of the JDK's modules.
    shutil.copyfile(jdk / "lib/security/cacerts", runtime / "lib/security/cacerts")


def _system_files(runtime: Path) -> list[Path]:
    tools = [Path("/bin", name) for name in TOOLS]
    linked = _run("ldd", *tools, *runtime.rglob("*.so"))
    found = {Path(name) for name in re.findall(r"(/.+) \(0x", linked)}
    libraries = {each for each in found if not each.resolve().is_relative_to(runtime.resolve())}
    [folder] = {each.parent for each in libraries if each.name == "libc.so.6"}
    libraries.update(folder / name for name in LIBRARIES)
    locale = [each for each in Path("/usr/lib/locale/C.utf8").rglob("*") if each.is_file()]
    return [*tools, *libraries, *locale, Path("/etc/os-release"), Path("/etc/debian_version")]


def _record_packages(files: list[Path], root: Path) -> None:
    """Adds the licenses of the files' packages, and their versions for vulnerability scanners."""
    # dpkg knows a file either below /usr or through the links to it, and fails for the other name.
    names = [str(file.resolve()) for file in files]
    search = ["dpkg-query", "--search", *names, *(name.removeprefix("/usr") for name in names)]
    owners = subprocess.run(search, capture_output=True, text=True, check=False).stdout
    status = root / "var/lib/dpkg/status.d"
    status.mkdir(parents=True)
    for package in set(re.findall(r"(?m)^(\S+): /", owners)):
        name = package.partition(":")[0]
        (status / name).write_text(_run("dpkg-query", "--status", package), "utf-8")
        _copy(Path("/usr/share/doc", name).glob("copyright"), root)
    _copy(Path("/usr/share/common-licenses").glob("*"), root)


def _copy(files: Iterable[Path], root: Path) -> None:
    for file in files:
        copy = root / file.relative_to("/")
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)


def _run(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        raise BuildError(f"{command[0]} failed: {(done.stderr or done.stdout).strip()}")
    return done.stdout
