"""A measurement replaces its own figures on a page, and nothing else."""

import shutil
import subprocess

import pytest
from ann import commandline, commit, page, tables
from ann.errors import Refused

PAGE = """# Speed

Before.

<!-- figures: filter-cost -->

other figures

<!-- end of figures -->

Between.

<!-- figures: filter -->

old figures

<!-- end of figures -->

After.
"""


@pytest.fixture(autouse=True)
def launched(monkeypatch):
    monkeypatch.setenv("BENCH_COMMIT", "0123abcd")
    monkeypatch.setenv("BENCH_JAVA", shutil.which("java"))


def test_only_the_figures_of_that_name_change(tmp_path):
    (tmp_path / "speed.md").write_text(PAGE, "utf-8")
    page.put(tmp_path, "filter", ["new", "figures"])
    assert [each.name for each in tmp_path.iterdir()] == ["speed.md"]
    assert (tmp_path / "speed.md").read_text("utf-8") == PAGE.replace("old ", "new\n")


def test_figures_that_no_page_shows_get_a_file_and_can_be_read_back(tmp_path):
    for micros in ("12", "1,500"):
        lines = [*tables.table(["", "µs"], [["a", micros]]), "", *tables.table(["x"], [["y"]])]
        page.write(tmp_path, "log", "Words.", lines, "bin/bench log", [("Rounds", 3)])
    assert page.rows(tmp_path, "log") == [{"": "a", "µs": "1,500"}]
    origin = (tmp_path / "log.md").read_text("utf-8").split("\n\n")[-2]
    assert origin.startswith("> Command: `bin/bench log`. Commit: 0123abcd. Processor: ")
    assert origin.endswith(" Rounds: 3.")


@pytest.mark.parametrize(("name", "kept"), [("filter-cost", "\nBetween."), ("filter", "\nAfter.")])
def test_a_page_that_lost_an_end_mark_keeps_its_text(tmp_path, name, kept):
    damaged = PAGE.replace(f"{page.END}\n{kept}", kept)
    (tmp_path / "speed.md").write_text(damaged, "utf-8")
    with pytest.raises(Refused, match="expected '<!-- end of figures -->'"):
        page.put(tmp_path, name, ["new"])
    assert (tmp_path / "speed.md").read_text("utf-8") == damaged


def test_a_page_that_lost_its_first_mark_is_not_replaced(tmp_path):
    damaged = PAGE.replace("<!-- figures: filter -->", "")
    (tmp_path / "filter.md").write_text(damaged, "utf-8")
    with pytest.raises(Refused, match="has '<!-- figures: filter -->'; add it"):
        page.put(tmp_path, "filter", ["new"])
    assert (tmp_path / "filter.md").read_text("utf-8") == damaged


def test_the_manual_gets_no_stray_page(tmp_path, monkeypatch):
    monkeypatch.setattr(page, "MANUAL", tmp_path.resolve())
    with pytest.raises(Refused, match="change --out"):
        page.put(tmp_path, "kernels", ["new"])
    assert list(tmp_path.iterdir()) == []


def test_the_commit_says_whether_the_code_was_changed(tmp_path):
    assert commit.of(tmp_path) == "unknown"
    git = ["git", "-C", tmp_path, "-c", "user.name=a", "-c", "user.email=a@example.org"]
    subprocess.run([*git, "init", "--quiet"], check=True)
    subprocess.run([*git, "commit", "--quiet", "--allow-empty", "-m", "first"], check=True)
    head = subprocess.check_output([*git, "rev-parse", "HEAD"], text=True)[:8]
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs" / "speed.md").touch()
    assert commit.of(tmp_path) == head
    (tmp_path / "Index.java").touch()
    assert commit.of(tmp_path) == f"{head} with changes"


def test_the_command_can_be_typed_again():
    parser = commandline.Parser("bin/bench join", "")
    parser.add_argument("--peers", action="store_true")
    parser.add_argument("--rows", type=commandline.numbers)
    settings = parser.parse_args(["--rows", "2,1", "--peers"])
    assert commandline.command(parser, settings, ()) == "bin/bench join --peers --rows 1,2"
