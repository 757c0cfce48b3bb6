"""Builds the container image as a file for `docker load`, podman and skopeo.

Needs Debian or Ubuntu, whose C library and shell go into the image, and a JDK with its jmods.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from . import archive, oci, rootfs
from .build import BuildError

CHECKOUT = Path(__file__).resolve().parents[5]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("bin/image", description=__doc__)
    parser.add_argument(
        "archive", nargs="?", type=Path,
        help="vicinal-VERSION.tar.gz of a release; without it, this checkout is built")
    parser.add_argument("--tag", help="default: vicinal:VERSION, or vicinal:dev for a checkout")
    result = parser.add_mutually_exclusive_group()
    result.add_argument(
        "--output", type=Path, default=CHECKOUT / "target/vicinal-image.tar",
        help="default: target/vicinal-image.tar")
    result.add_argument("--root", type=Path, help="write only the root file system, to this folder")
    arguments = parser.parse_args()
    if arguments.archive and not arguments.archive.is_file():
        parser.error(f"no file {arguments.archive}; expected the archive that bin/release builds")
    if arguments.root and arguments.root.exists():
        parser.error(f"--root {arguments.root} exists; expected a new folder")
    if arguments.tag is None:
        name = arguments.archive.name if arguments.archive else "dev"
        arguments.tag = f"vicinal:{name.removeprefix('vicinal-').removesuffix('.tar.gz')}"
    if not re.fullmatch(r"[a-z0-9][a-z0-9._:/-]*:\w[\w.-]{0,127}", arguments.tag, re.ASCII):
        parser.error(f"--tag is '{arguments.tag}'; expected NAME:VERSION, as in vicinal:0.2.0")
    return arguments


def build_checkout(file: Path) -> Path:
    modules = ",".join(archive.PROGRAMS.values())
    maven = ["./mvnw", "--batch-mode", "--quiet", "package", "-DskipTests", "-pl", modules, "-am"]
    print("bin/image: building the checkout, which takes minutes", file=sys.stderr)
    subprocess.run(maven, cwd=CHECKOUT, stdout=sys.stderr, check=True)
    archive.write(CHECKOUT, ["LICENSE"], 0, file, compression=0)
    return file


def build(arguments: argparse.Namespace, work: Path) -> None:
    root = arguments.root or work / "root"
    rootfs.require_debian()
    programs = arguments.archive or build_checkout(work / "vicinal.tar.gz")
    rootfs.assemble(root, programs, Path(os.environ["JAVA_HOME"]))
    if arguments.root:
        rootfs.set_owners(root)
    else:
        settings = oci.settings((CHECKOUT / "deploy/image/Dockerfile").read_text("utf-8"))
        oci.write(root, settings, arguments.tag, arguments.output)


def main() -> None:
    arguments = parse_arguments()
    os.umask(0o022)
    try:
        with tempfile.TemporaryDirectory() as work:
            build(arguments, Path(work))
    except (BuildError, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"bin/image: {error}")
    print(arguments.root or arguments.output)


if __name__ == "__main__":
    main()
