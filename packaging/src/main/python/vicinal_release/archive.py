"""The archive of node and tools: bin/vicinal, and the class path of each program in lib/NAME."""

import filecmp
import gzip
import tarfile
from collections.abc import Iterator
from pathlib import Path

# The programs of bin/vicinal and the node's optional stores, and their modules.
PROGRAMS = {
    "server": "server", "tools": "tools", "kafka": "kafka-connector", "operator": "deploy/operator",
    "azure": "stores/azure", "gcs": "stores/gcs",
}


def write(root: Path, documents: list[str], time: int, file: Path, compression: int = 6) -> None:
    """Packs a built tree into NAME.tar.gz, whose one folder is NAME.

    A jar of several programs is stored once, and is a hard link in the others.
    """
    top = file.name.removesuffix(".tar.gz")
    stored: dict[str, tuple[Path, str]] = {}
    with (
        gzip.GzipFile(file, "wb", compression, mtime=time) as packed,
        tarfile.open(fileobj=packed, mode="w") as tar,
    ):
        for name, source in _files(root, documents):
            entry = tarfile.TarInfo(f"{top}/{name}")
            entry.mtime = time
            entry.mode = 0o755 if name == "bin/vicinal" else 0o644
            first, first_name = stored.setdefault(source.name, (source, entry.name))
            if first != source and filecmp.cmp(first, source, shallow=False):
                entry.type, entry.linkname = tarfile.LNKTYPE, first_name
            else:
                entry.size = source.stat().st_size
            with source.open("rb") as content:
                tar.addfile(entry, content)


def _files(root: Path, documents: list[str]) -> Iterator[tuple[str, Path]]:
    for name in [*documents, "bin/vicinal", "bin/toolchain.sh"]:
        yield name, root / name
    yield "README.md", root / "packaging/ARCHIVE.md"
    for file in sorted([*root.glob("deploy/config/*"), *root.glob("deploy/systemd/*")]):
        yield file.relative_to(root).as_posix(), file
    for file in sorted(root.glob("deploy/helm/vicinal/monitoring/*")):
        yield f"deploy/monitoring/{file.name}", file
    for program in PROGRAMS:
        yield from class_path(root, program)


def class_path(root: Path, program: str) -> Iterator[tuple[str, Path]]:
    """The jars of a program in a built tree, each with its place in a release."""
    target = root / PROGRAMS[program] / "target"
    for jar in sorted([*target.glob("vicinal-*.jar"), *target.glob("lib/*.jar")]):
        if not jar.stem.endswith(("-sources", "-javadoc", "-tests")):
            yield f"lib/{program}/{jar.name}", jar
