"""Records what a release offers and stores, for the tests that hold later builds to it.

    target/test-venv/bin/python compatibility/record VERSION [--release CHECKOUT]

Run it after bin/test, which leaves the lists of offered names in each module's target/offered.
It needs Linux and a C compiler, and writes compatibility/releases/VERSION.
"""

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

from release import ROOT, Release

# MinIO and the releases of Spark are started as the tests start them.
FIXTURES = ("test-kit/src/main", "server/src/test", "spark-datasource/src/test")
sys.path.extend(str(ROOT / folder / "python") for folder in FIXTURES)

import attachment_data  # noqa: E402
import feature_data  # noqa: E402
import kafka_data  # noqa: E402
import lake_data  # noqa: E402
import node_data  # noqa: E402
import spark_data  # noqa: E402
import table_data  # noqa: E402


def main() -> None:
    parser = argparse.ArgumentParser(description="Records what a release offers and stores.")
    parser.add_argument("version", help="of the release, as in 0.1.0")
    parser.add_argument(
        "--release", type=Path, default=ROOT, help="the tested checkout of the release"
    )
    arguments = parser.parse_args()
    recorded = ROOT / "compatibility" / "releases" / arguments.version
    if recorded.exists():
        parser.error(f"{recorded} exists; what a release has recorded is never changed")
    lists = sorted(arguments.release.glob("*/target/offered/*"))
    if not lists:
        parser.error("no module has a target/offered; run bin/test first")

    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        release = Release(arguments.release.resolve(), work)
        writers = {
            "node": node_data.write_plain,
            "encrypted": node_data.write_encrypted,
            "tables": table_data.write,
            "features": feature_data.write,
            "lake": lake_data.write,
            "spark": spark_data.write,
            "attached": attachment_data.write,
            "kafka": kafka_data.write,
        }
        for name, write in writers.items():
            (work / name).mkdir()
            write(release, work / name)
        for name in writers:
            shutil.make_archive(str(recorded / "stored" / name), "zip", work / name)

    (recorded / "offered").mkdir()
    for names in lists:
        shutil.copy(names, recorded / "offered")


main()
