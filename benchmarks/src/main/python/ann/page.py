"""Puts the figures of a measurement on their page, and reads them back.

A page of the manual shows several measurements, each between two marks. The text around the marks
says what the figures mean, and no command changes it.
"""

import os
import pathlib
from collections.abc import Sequence

from ann import machine
from ann.engines import ROOT
from ann.errors import Refused

MANUAL = ROOT / "docs" / "benchmarks"
END = "<!-- end of figures -->"


def write(
    out: pathlib.Path,
    name: str,
    words: str,
    lines: Sequence[str],
    command: str,
    facts: Sequence[tuple[str, object]] = (),
) -> None:
    """Prints the lines, and puts them in a folder with what was measured, how and where."""
    print("\n".join(lines), flush=True)
    put(out, name, [words, "", *lines, "", _origin(command, facts)])


def put(folder: pathlib.Path, name: str, lines: Sequence[str]) -> None:
    """Replaces the figures on the page that shows them. Outside the manual, that may be new."""
    page = _showing(folder, name)
    if page:
        before, _, after = _parts(page, name)
    else:
        page, before, after = folder / f"{name}.md", "", "\n"
        if page.exists() or folder.resolve() == MANUAL:
            raise Refused(f"no page in {folder} has '{_begin(name)}'; add it, or change --out")
    text = "\n".join([before + _begin(name), "", *lines, "", END + after])
    page.write_text(text, encoding="utf-8")


def rows(folder: pathlib.Path, name: str) -> list[dict[str, str]]:
    """The rows of a measurement's first table, by the heads of its columns."""
    page = _showing(folder, name)
    if not page:
        raise Refused(f"no page in {folder} has '{_begin(name)}'")
    _, figures, _ = _parts(page, name)
    table = next((part for part in figures.split("\n\n") if part.startswith("|")), "")
    cells = [[cell.strip() for cell in line[1:-1].split("|")] for line in table.splitlines()]
    return [dict(zip(cells[0], row, strict=True)) for row in cells[2:]]


def _begin(name: str) -> str:
    return f"<!-- figures: {name} -->"


def _showing(folder: pathlib.Path, name: str) -> pathlib.Path | None:
    pages = sorted(folder.glob("*.md"))
    return next((page for page in pages if _begin(name) in page.read_text(encoding="utf-8")), None)


def _parts(page: pathlib.Path, name: str) -> tuple[str, str, str]:
    """The text before the marks, between them and after them."""
    before, _, rest = page.read_text(encoding="utf-8").partition(_begin(name))
    figures, end, after = rest.partition(END)
    if not end or "<!-- figures: " in figures:
        raise Refused(f"{page} has '{_begin(name)}'; expected '{END}' after its figures")
    return before, figures, after


def _origin(command: str, facts: Sequence[tuple[str, object]]) -> str:
    java = machine.java_version(os.environ["BENCH_JAVA"])
    every = [("Command", f"`{command}`"), ("Commit", os.environ["BENCH_COMMIT"]), *machine.facts()]
    return "> " + " ".join(f"{name}: {value}." for name, value in [*every, ("Java", java), *facts])
