"""The archive of node and tools runs outside the checkout."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest
from installation import ROOT, Installation, pack_checkout


def post(url: str, document: object) -> Any:
    with urlopen(url, json.dumps(document).encode()) as response:
        return json.load(response)


def test_it_starts_a_node_and_has_every_program(tmp_path: Path) -> None:
    installed = Installation(pack_checkout(tmp_path), tmp_path)
    records = [{"id": 1, "vectors": {"v": [1, 0]}}, {"id": 2, "vectors": {"v": [0, 1]}}]
    with installed.node() as (rest, _):
        field = {"dimension": 2, "metric": "cosine"}
        post(f"{rest}/v1/collections", {"name": "docs", "vectors": {"v": field}})
        post(f"{rest}/v1/collections/docs/records", {"records": records})
        found = post(f"{rest}/v1/collections/docs/search", {"vector": [0.1, 1], "k": 1})

    assert [neighbor["id"] for neighbor in found["results"][0]["neighbors"]] == [2]
    top = installed.launcher.parents[1]
    named = re.findall(r"deploy/[\w/.]+", (top / "README.md").read_text("utf-8"))
    assert {(top / name).exists() for name in named} == {True}
    assert "Parquet" in installed.vicinal("import", "--help")
    assert "--topic" in installed.vicinal("ingest", "kafka", "--help")
    assert "--selector" in installed.vicinal("operator", "--help")
    assert [each.name for each in installed.home.iterdir()] == ["data"]


@pytest.mark.parametrize("version", ["v1", "0.2.0-SNAPSHOT"])
def test_a_release_needs_a_version_that_can_be_published(version: str) -> None:
    command = [ROOT / "bin/release", version]
    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == 2
    assert f"the version is '{version}'; expected one like 0.2.0" in done.stderr
