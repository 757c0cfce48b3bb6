"""The archive of node and tools runs outside the checkout."""

import re
import subprocess
from pathlib import Path

import pytest
from installation import ROOT, Installation, pack_checkout


def test_its_readme_leads_to_a_search_and_it_has_every_program(tmp_path: Path) -> None:
    installed = Installation(pack_checkout(tmp_path), tmp_path)
    top = installed.launcher.parents[1]
    readme = (top / "README.md").read_text("utf-8")
    _, example = re.findall(r"(?ms)^```sh\n(.*?)^```$", readme)
    with installed.node() as (rest, _):
        script = re.sub(r"(?m)^bin/vicinal (.*)", rf'"$VICINAL" \1 --node {rest}', example)
        found = installed.run("bash", "-ec", script, VICINAL=str(installed.launcher))

    assert found.returncode == 0, found.stdout
    assert re.findall("Heat|Alien", found.stdout) == ["Alien"]
    named = re.findall(r"deploy/[\w/.]+", readme)
    assert {(top / name).exists() for name in named} == {True}
    assert "Parquet" in installed.vicinal("import", "--help")
    assert "--topic" in installed.vicinal("ingest", "kafka", "--help")
    assert "--selector" in installed.vicinal("operator", "--help")
    assert {each.name for each in installed.home.iterdir()} == {"data", "films.csv"}


@pytest.mark.parametrize("version", ["v1", "0.2.0-SNAPSHOT"])
def test_a_release_needs_a_version_that_can_be_published(version: str) -> None:
    command = [ROOT / "bin/release", version]
    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == 2
    assert f"the version is '{version}'; expected one like 0.2.0" in done.stderr
