"""The README quotes the benchmark pages, and those say where their figures come from."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]
PAGES = ROOT / "docs" / "benchmarks"
NUMBER = r"\d+(?:[,.]\d+)*"
FIGURES = re.compile(r"<!-- figures: (\S+) -->(.*?)<!-- (end of figures|figures:)", re.DOTALL)
# For each row of the README's table, the cells that it quotes: a row's first cells, and a column.
QUOTED = {
    "k-NN join in Spark": [
        (f"rectified | 1,000,000 | {way}", "CPU, s") for way in ("APPROX 0.95", "fastscan")
    ],
    "search beyond memory": [("CPU of a warm search", system) for system in ("Vicinal", "LanceDB")],
    "embedded search": [("no filter, idle", system) for system in ("Vicinal", "Qdrant Edge")],
    "search on a server": [("no filter, idle", system) for system in ("Vicinal", "Redis, int8")],
    "resident memory of a server": [
        (f"{system}, served", "resident, MiB") for system in ("Vicinal", "Redis, int8")
    ],
}


def cells(line):
    return [cell.strip() for cell in line[1:-1].split("|")]


def section(link):
    """The text under a heading of a page, up to the next."""
    page, anchor = link.split("#")
    for part in (ROOT / page).read_text("utf-8").split("\n## ")[1:]:
        if re.sub(r"[^\w -]", "", part.partition("\n")[0]).lower().replace(" ", "-") == anchor:
            return part
    pytest.fail(f"{page} has no heading #{anchor}")


def figure(text, row, column):
    """The first number of the first such cell; in a row, * stands for any cell."""
    keys = row.split(" | ")
    for table in re.findall(r"(?m)(?:^\|.*\n)+", text):
        heads, *rows = map(cells, table.splitlines())
        for each in rows:
            if column in heads and all(k in ("*", c) for k, c in zip(keys, each, strict=False)):
                return re.search(NUMBER, each[heads.index(column)])[0]
    pytest.fail(f"no table has '{column}' for '{row}'")


def performance():
    return (ROOT / "README.md").read_text("utf-8").split("## Performance")[1].split("\n## ")[0]


def headlines():
    """The link, the data and the two results of each row of the README's table."""
    rows = re.findall(r"(?m)^\| \[([^]]+)\]\(([^)]+)\).*\| (.*) \| (.* \| .*) \|$", performance())
    assert len(rows) == performance().count("\n|") - 2, "each row begins with a link to its page"
    return {title: rest for title, *rest in rows}


def test_every_row_of_the_readme_is_held_to_a_page():
    assert list(headlines()) == list(QUOTED)


@pytest.mark.parametrize("title", QUOTED)
def test_the_readme_has_the_figures_of_the_page_that_it_links(title):
    link, data, result = headlines()[title]
    on_the_page = [figure(section(link), *cell) for cell in QUOTED[title]]
    assert re.findall(rf"(?<![\w.,]){NUMBER}", result) == on_the_page
    page = (ROOT / link.partition("#")[0]).read_text("utf-8")
    assert set(re.findall(NUMBER, data)) <= set(re.findall(NUMBER, page))
    cores, processor = re.search(r"on (\d+ cores) of an? (\w+)", performance()).groups()
    assert re.search(rf"Processor: {processor}[^.]*, {cores}", page)


def measurements():
    """The scaling model is computed from the others."""
    pages = (page.read_text("utf-8") for page in sorted(PAGES.glob("*.md")))
    found = [each for page in pages for each in FIGURES.findall(page)]
    return [pytest.param(text, mark, id=name) for name, text, mark in found if name != "scaling"]


@pytest.mark.parametrize(("figures", "next_mark"), measurements())
def test_figures_name_their_command_commit_and_hardware(figures, next_mark):
    origin = r"(?m)^> Command: `bin/bench [^`]+`\. Commit: [0-9a-f]{8,}\. Processor: .+ Memory: "
    assert re.search(origin, figures)
    assert next_mark == "end of figures"
