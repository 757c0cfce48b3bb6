"""The command line where the locale is not UTF-8, as under cron."""

import json
import os
import subprocess
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

ID = "Köln 東京 🚲"


@pytest.fixture(scope="module")
def places(node: Any) -> Iterator[list[str]]:
    vectors = {"v": {"dimension": 1, "metric": "dot"}}
    for path, body in [
        ("", {"name": "places", "id": "string", "vectors": vectors}),
        ("/places/records", {"records": [{"id": ID, "vectors": {"v": [1]}}]}),
    ]:
        url = f"{node.rest}/v1/collections{path}"
        urllib.request.urlopen(url, json.dumps(body).encode()).close()
    yield ["get", "places", f"--node={node.rest}", "--json"]
    drop = urllib.request.Request(f"{node.rest}/v1/collections/places", method="DELETE")
    urllib.request.urlopen(drop).close()


def run(docs: Path, arguments: list[str], **variables: str) -> subprocess.CompletedProcess[str]:
    quick = {"LC_ALL": "C", "VICINAL_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
    return subprocess.run(
        [docs.parent / "bin/vicinal", *arguments],
        env=os.environ | quick | variables,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )


def test_arguments_and_output_are_utf_8(docs: Path, places: list[str]) -> None:
    done = run(docs, [*places, ID])

    assert [record["id"] for record in json.loads(done.stdout)["records"]] == [ID], done.stderr


def test_json_escapes_what_the_charset_lacks(docs: Path, places: list[str]) -> None:
    done = run(docs, places, VICINAL_JAVA_OPTS="-Dfile.encoding=ISO-8859-1")

    assert [record["id"] for record in json.loads(done.stdout)["records"]] == [ID], done.stderr


@pytest.mark.skipif(sys.platform != "linux", reason="elsewhere the locale does not decide")
def test_an_argument_that_java_cannot_decode_is_refused(docs: Path) -> None:
    java = Path(os.environ["JAVA_HOME"], "bin/java") if "JAVA_HOME" in os.environ else "java"
    jars = docs.parent / "server/target"
    main = ["-cp", f"{jars}/*:{jars}/lib/*", "io.vicinal.server.cli.Vicinal"]

    done = subprocess.run(
        [java, *main, "help", "get", ID],
        env=os.environ | {"LC_ALL": "C"},
        capture_output=True,
        text=True,
        check=False,
    )

    assert done.returncode == 2
    assert "argument 3 has characters" in done.stderr
