"""The manual builds to a site in which every link works and the field's terms can be found."""

import json
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]
DOCS = ROOT / "docs"
CONTENTS = DOCS / "README.md"
# These folders list their pages in a README of their own.
INDEXED = ["benchmarks", "decisions", "format"]

# The search ranks a match in a heading far above one in the text, so each term has a heading.
TERMS = {
    "search/tuning": ["ef", "rescoring"],
    "search/queries": ["pagination"],
    "search/hybrid": ["hybrid search"],
    "search/consistency": ["timeout"],
    "concepts/schema-evolution": ["schema evolution", "adding a column"],
    "concepts/transactions": ["two-phase commit", "orphan clean-up"],
    "concepts/glossary": [
        "graph search",
        "layer 0",
        "quantized vectors",
        "recall calibration",
        "duplicate vectors",
        "Raft log",
        "standalone node",
        "unavailable",
        "staged batch",
        "staged piece",
        "transaction state",
        "commit decision",
        "consistent snapshot",
        "shard layout epoch",
        "group commit",
        "leadership transfer",
        "join handshake",
        "maintenance",
        "durable high-water mark",
        "trust store",
        "server certificate",
        "client certificate",
        "invalid-row handler",
        "partition pipeline",
        "lookup executor",
    ],
    "operations/cluster": ["replication factor"],
    "operations/resharding": ["adding and removing nodes"],
    "operations/snapshots": ["time travel"],
    "operations/security": ["rotate an API key"],
    "flink/sink": ["exactly-once"],
    "reference/rest": ["request", "response", "idempotent"],
}


@pytest.fixture(scope="module")
def headings(tmp_path_factory):
    """The indexed headings of each page. The strict build fails on a broken link or anchor."""
    site = tmp_path_factory.mktemp("site")
    command = [sys.executable, "-m", "mkdocs", "build", "--strict", "--site-dir", site]
    build = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert build.returncode == 0, build.stderr
    pages = {}
    for entry in json.loads((site / "search/search_index.json").read_text("utf-8"))["docs"]:
        page = entry["location"].partition(".html")[0]
        pages[page] = f"{pages.get(page, '')} {entry['title']}"
    return pages


@pytest.mark.parametrize("page", TERMS)
def test_the_terms_of_the_field_find_their_page(headings, page):
    text = " ".join(headings[page].split())
    assert [term for term in TERMS[page] if not re.search(rf"(?i)\b{term}(e?s)?\b", text)] == []


def test_the_readme_begins_with_the_terms_of_the_field():
    first_screen = (ROOT / "README.md").read_text("utf-8").partition("```")[0]
    assert [term for term in ["HNSW", "Raft", "write-ahead log"] if term not in first_screen] == []


def links(text, folder):
    targets = re.findall(r"\]\((?!\w+:)([^)#]+\.md)\)", text)
    return Counter((folder / target).resolve() for target in targets)


def test_the_readme_has_a_row_for_each_section():
    table = (ROOT / "README.md").read_text("utf-8").partition("## Documentation")[2]
    sections = re.findall(r"(?m)^## (.+)", CONTENTS.read_text("utf-8"))
    assert re.findall(r"(?m)^\| \[([^]]+)\]", table) == sections


def test_the_contents_have_every_page_once():
    listed = links(CONTENTS.read_text("utf-8"), DOCS)
    pages = [p for p in DOCS.rglob("*.md") if p.parent.name not in INDEXED or p.stem == "README"]
    pages.remove(CONTENTS)
    assert {str(page.relative_to(ROOT)): listed[page] for page in pages if listed[page] != 1} == {}


@pytest.mark.parametrize("name", INDEXED)
def test_the_index_of_a_folder_has_every_page(name):
    index = DOCS / name / "README.md"
    listed = links(index.read_text("utf-8"), index.parent)
    assert [p.name for p in index.parent.glob("*.md") if p != index and p not in listed] == []
