"""Builds a release of the commit HEAD into target/release, and publishes nothing.

The same commit, arguments and JDK give the same bytes. Needs git, Python 3.11, a JDK 17 or newer
and access to Maven Central and PyPI.
"""

import argparse
import re
import shutil
import sys
from pathlib import Path

from . import archive, contents, repository, wheel
from .build import Build, BuildError

CHECKOUT = Path(__file__).resolve().parents[5]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("bin/release", description=__doc__)
    parser.add_argument("version", help="as in 0.2.0 or 0.2.0-rc1")
    parser.add_argument("--url", help="of the public git repository; Maven Central requires it")
    arguments = parser.parse_args()
    if not re.fullmatch(r"\d+\.\d+\.\d+(-(alpha|beta|rc)\.?\d+)?", arguments.version, re.ASCII):
        parser.error(f"the version is '{arguments.version}'; expected one like 0.2.0 or 0.2.0-rc1")
    if arguments.url is not None and not re.fullmatch(r"https://\S+", arguments.url):
        parser.error(f"--url is '{arguments.url}'; expected https://HOST/PATH")
    return arguments


def assemble(build: Build, url: str | None, output: Path) -> None:
    """Fills a new folder with all files of the release."""
    output.mkdir()
    name = f"vicinal-{build.version}"
    programs = [build.module(folder) for folder in archive.PROGRAMS.values()]
    shipped = [*programs, *build.libraries(), *build.connectors()]

    (build.root / contents.NOTICES).write_text(contents.notices(build, programs), "utf-8")
    documents = ["CHANGELOG.md", "LICENSE", contents.NOTICES]
    archive.write(build.root, documents, build.time, output / f"{name}.tar.gz")

    for module in build.libraries():
        repository.add_library(build, module, url, output / "repository")
    for module in build.connectors():
        repository.add_connector(build, module, url, output / "repository")

    wheel.write(build, output)

    kafka = build.module("kafka-connector")
    plugin = output / f"vicinal-kafka-plugin-{build.version}.zip"
    shutil.copyfile(kafka.target / "vicinal-kafka-plugin.zip", plugin)
    notices = contents.notices(build, [kafka])
    repository.append(plugin, {f"vicinal-kafka/{contents.NOTICES}": notices})

    (output / f"{name}.cdx.json").write_text(contents.sbom(build, shipped), "utf-8")
    (output / contents.NOTICES).write_text(contents.notices(build, shipped), "utf-8")
    shutil.copyfile(build.root / "CHANGELOG.md", output / "CHANGELOG.md")
    files = sorted(path for path in output.rglob("*") if path.is_file())
    sums = [f"{repository.digest(path, 'sha256')}  {path.relative_to(output)}\n" for path in files]
    (output / "SHA256SUMS").write_text("".join(sums), "utf-8")


def main() -> None:
    arguments = parse_arguments()
    output, work = CHECKOUT / "target/release", CHECKOUT / "target/release-build"
    if work.exists():
        shutil.rmtree(work)
    try:
        build = Build.run(CHECKOUT, arguments.version, work)
        assemble(build, arguments.url, work / "release")
    except BuildError as error:
        sys.exit(f"bin/release: {error}")
    # The folder appears only when it is whole.
    if output.exists():
        shutil.rmtree(output)
    (work / "release").rename(output)
    shutil.rmtree(work)
    if arguments.url is None:
        print("bin/release: without --url, Maven Central would reject the POMs", file=sys.stderr)
    print(output)


if __name__ == "__main__":
    main()
