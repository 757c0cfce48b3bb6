"""Packs a root file system as an OCI image layout, with the manifest that `docker load` reads.

Layers are not compressed, since a push does that. Equal files give an equal image.
"""

import json
import platform
import shlex
import tarfile
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from . import rootfs
from .build import BuildError
from .repository import digest

MEDIA_TYPE = "application/vnd.oci.image."
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def settings(dockerfile: str) -> dict[str, Any]:
    """The image's configuration, from the Dockerfile's instruction USER on."""
    found: dict[str, Any] = {}
    for line in dockerfile[dockerfile.index("\nUSER ") :].strip().splitlines():
        instruction, _, text = line.partition(" ")
        words = shlex.split(text)
        match instruction:
            case "USER":
                found["User"] = text
            case "WORKDIR":
                found["WorkingDir"] = text
            case "ENV":
                found.setdefault("Env", []).extend(words)
            case "LABEL":
                found.setdefault("Labels", {}).update(word.split("=", 1) for word in words)
            case "VOLUME":
                found.setdefault("Volumes", {}).update({word: {} for word in words})
            case "EXPOSE":
                found.setdefault("ExposedPorts", {}).update({word: {} for word in words})
            case "ENTRYPOINT" | "CMD":
                found[instruction.title()] = json.loads(text)
            case _:
                raise BuildError(f"the Dockerfile has '{line}' after USER; expected only settings")
    return found


def write(root: Path, config: dict[str, Any], tag: str, file: Path) -> None:
    """The file appears only when it is whole."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=file.parent) as work:
        layout, packed = Path(work, "layout"), Path(work, "image.tar")
        (layout / "blobs/sha256").mkdir(parents=True)
        layers = [_add_layer(layout, root, paths) for paths in _layers(root)]
        _describe(layout, layers, config, tag)
        _pack(layout, layout.rglob("*"), packed)
        packed.replace(file)


def _layers(root: Path) -> list[set[Path]]:
    """System and Java, libraries, Vicinal: an upgrade often pulls only the last."""
    programs = {path for path in (root / rootfs.PROGRAMS).rglob("*") if path.is_file()}
    libraries = {jar for jar in programs if jar.match("*.jar") and not jar.match("vicinal-*")}
    return [set(root.rglob("*")) - programs, libraries, programs - libraries]


def _describe(layout: Path, layers: list[dict[str, Any]], config: dict[str, Any], tag: str) -> None:
    image = _add_json(layout, "config", {
        "architecture": ARCHITECTURES.get(platform.machine(), platform.machine()),
        "os": "linux",
        "config": config,
        "rootfs": {"type": "layers", "diff_ids": [layer["digest"] for layer in layers]},
    })
    manifest = _add_json(layout, "manifest", {
        "schemaVersion": 2,
        "mediaType": f"{MEDIA_TYPE}manifest.v1+json",
        "config": image,
        "layers": layers,
    })
    manifest["annotations"] = {
        "io.containerd.image.name": _qualified(tag),
        "org.opencontainers.image.ref.name": tag.rpartition(":")[2],
    }
    for_docker = {"Config": _path(image), "RepoTags": [tag], "Layers": [*map(_path, layers)]}
    for name, document in {
        "oci-layout": {"imageLayoutVersion": "1.0.0"},
        "index.json": {"schemaVersion": 2, "manifests": [manifest]},
        "manifest.json": [for_docker],
    }.items():
        (layout / name).write_text(json.dumps(document), "ascii")


def _qualified(tag: str) -> str:
    """The name under which containerd looks for an image."""
    first, slash, _ = tag.partition("/")
    if not slash:
        return f"docker.io/library/{tag}"
    return tag if "." in first or ":" in first or first == "localhost" else f"docker.io/{tag}"


def _add_layer(layout: Path, root: Path, paths: Iterable[Path]) -> dict[str, Any]:
    _pack(root, paths, layout / "new")
    return _add_blob(layout / "new", "layer.v1.tar")


def _add_json(layout: Path, kind: str, document: object) -> dict[str, Any]:
    (layout / "new").write_text(json.dumps(document), "ascii")
    return _add_blob(layout / "new", f"{kind}.v1+json")


def _add_blob(file: Path, kind: str) -> dict[str, Any]:
    """Moves a file at the top of the layout among its blobs, and returns its descriptor."""
    descriptor = {
        "mediaType": MEDIA_TYPE + kind,
        "digest": f"sha256:{digest(file, 'sha256')}",
        "size": file.stat().st_size,
    }
    file.rename(file.parent / _path(descriptor))
    return descriptor


def _path(descriptor: dict[str, Any]) -> str:
    return f"blobs/{descriptor['digest'].replace(':', '/')}"


def _pack(root: Path, paths: Iterable[Path], file: Path) -> None:
    with tarfile.TarFile(file, "w", copybufsize=1 << 20) as tar:
        for path in sorted(paths):
            tar.add(path, path.relative_to(root), recursive=False, filter=_normalize)


def _normalize(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid = entry.gid = rootfs.owner(entry.name)
    entry.uname = entry.gname = ""
    entry.mtime = 0
    return entry
