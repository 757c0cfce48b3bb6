"""The launcher refuses jars that are older than their sources where bin/bench asks for that."""

import os
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).parents[4]


def test_a_measurement_does_not_run_stale_jars(tmp_path):
    shutil.copytree(ROOT / "bin", tmp_path / "bin")
    shutil.copy(ROOT / "mvnw", tmp_path)
    (tmp_path / "server/target/lib").mkdir(parents=True)
    jar = tmp_path / "server/target/vicinal-server-1.jar"
    jar.touch()
    os.utime(jar, (0, 0))
    (tmp_path / "pom.xml").touch()

    done = subprocess.run(
        [tmp_path / "bin/vicinal", "--version"],
        env={**os.environ, "VICINAL_NO_STALE": "1"},
        capture_output=True,
        text=True,
        check=False,
    )

    assert done.returncode == 1
    assert done.stderr.endswith("'./mvnw package -DskipTests -pl server -am' builds them\n")
