"""examples/documents/run, against its guide. DocumentsExampleTest is the quick test of its data."""

import re
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]


def results(text: str) -> list[list[str]]:
    """The words of each total and of each hit, without its score."""
    lines = re.findall(r"committed \d+ changes.*|^\[\d,\d\] .*", text, re.MULTILINE)
    return [re.sub(r" 0\.\d+…? ", " ", line).split() for line in lines]


@pytest.mark.slow  # It starts eight JVMs.
def test_it_prints_what_the_guide_shows() -> None:
    run = subprocess.run(
        [ROOT / "examples/documents/run"], stdout=subprocess.PIPE, text=True, check=True
    )

    guide = (ROOT / "docs/kafka/documents.md").read_text(encoding="utf-8")
    assert len(results(guide)) == 8
    assert results(run.stdout) == results(guide)
