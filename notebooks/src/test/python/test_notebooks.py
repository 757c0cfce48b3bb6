"""Executes the tour as a reader would, and looks at the outputs that are kept in each notebook."""

import re
import sys
from pathlib import Path

import nbformat
import pytest

NOTEBOOKS = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(NOTEBOOKS))

from execute import execute  # noqa: E402

EVERY = sorted(NOTEBOOKS.glob("*.ipynb"))
QUICK_START = ("-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=512m"
               " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
               " -XX:+UnlockExperimentalVMOptions -XX:SymbolTableSize=524288")


@pytest.fixture(scope="module", params=EVERY, ids=lambda path: path.name)
def notebook(request):
    return request.param


def kinds(notebook):
    """What each cell shows: text, a table, a plot."""
    shown = []
    for cell in notebook.cells:
        if cell.cell_type == "code":
            shown.append(sorted(
                kind for output in cell.outputs
                for kind in (output.data if "data" in output else [output.output_type])))
    return shown


def test_the_tour_runs_and_shows_what_is_kept(monkeypatch):
    # Spark ends before the best code has paid for its making.
    monkeypatch.setenv("SPARK_SUBMIT_OPTS", QUICK_START)
    notebook = NOTEBOOKS / "tour.ipynb"
    kept = nbformat.read(notebook, as_version=4)
    fresh = execute(notebook)
    assert kinds(fresh) == kinds(kept)
    assert any("image/png" in shown for shown in kinds(fresh))


def test_keeps_outputs_without_paths_of_a_machine(notebook):
    kept = nbformat.read(notebook, as_version=4)
    for cell in kept.cells:
        if cell.cell_type == "code":
            text = str([{**output, "data": {kind: data for kind, data in output.get("data", {}).items()
                                            if kind != "image/png"}} for output in cell.outputs])
            assert not re.search(r"/(home|root|tmp|Users|var|work|mnt)/|127\.0\.0\.1|localhost", text), text


def test_is_stored_in_order_and_without_errors(notebook):
    kept = nbformat.read(notebook, as_version=4)
    nbformat.validate(kept)
    code = [cell for cell in kept.cells if cell.cell_type == "code"]
    assert [cell.execution_count for cell in code] == list(range(1, len(code) + 1))
    assert not any(output.output_type == "error" for cell in code for output in cell.outputs)
