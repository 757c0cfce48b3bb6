"""examples/edge/serve, on the directory that Spark wrote with release 0.1.0."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest

ROOT = Path(__file__).resolve().parents[4]


def search(url: str, **document: object) -> Any:
    with urlopen(url, json.dumps(document).encode(), timeout=120) as answer:
        return json.load(answer)["results"][0]["neighbors"]


def refusal(url: str, **document: object) -> str:
    with pytest.raises(HTTPError, match="400") as error:
        search(url, **document)
    return json.load(error.value)["detail"]


def test_it_searches_and_refuses_what_would_not_fit(tmp_path: Path) -> None:
    # Row n has the vector [n, n % 3], and is flagged if n % 4 is 2.
    shutil.unpack_archive(ROOT / "compatibility/releases/0.1.0/stored/spark.zip", tmp_path)
    command = [ROOT / "examples/edge/serve", tmp_path / "directory", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            summary, _, url = server.stdout.readline().strip().partition(" at ")
            assert summary == "30 records of version 1"
            assert "more than 1000 neighbors" in refusal(url, vectors=[[0, 0]] * 2, k=501)
            assert "expected a vector" in refusal(url, text="grün", k=1)
            found = search(url, vector=[7, 1], k=3, filter="flag = true", fields=["text"])
        finally:
            server.terminate()

    assert [neighbor["id"] for neighbor in found] == [6, 10, 2]
    assert found[0]["attributes"] == {"text": "grün 6"}
