"""Prints the summary that ends bin/test: `run_summary.py RUN STEP...`, in the checkout.

The folder RUN has the file `started`, pytest's reports, and for each step that has ended a file
STEP.status with its exit code and seconds. Maven's reports count if they are newer than `started`.
"""

import re
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

OUTCOMES = {"failure": "failed", "error": "failed", "skipped": "skipped"}
FRAMES = 6
SLOWEST = 15


class Result(NamedTuple):
    test: str
    outcome: str
    reason: str = ""
    origin: tuple[str, ...] = ()


def reports(checkout: Path, run: Path) -> list[Path]:
    started = (run / "started").stat().st_mtime
    maven = [
        report
        for module in ("*", "*/*")
        for report in checkout.glob(f"{module}/target/surefire-reports/TEST-*.xml")
        if report.stat().st_mtime >= started
    ]
    return sorted([*maven, *run.glob("*.xml")])


def results(report: Path) -> Iterator[Result]:
    try:
        cases = ElementTree.parse(report).iter("testcase")
    except ElementTree.ParseError as error:
        yield Result(str(report), "failed", f"the report is incomplete: {error}")
        return
    for case in cases:
        test = f"{case.get('classname', '').rpartition('.')[2]}.{case.get('name')}"
        detail = next((child for child in case if child.tag in OUTCOMES), None)
        if detail is None:
            yield Result(test, "passed")
        else:
            trace = (detail.text or "").strip().partition("\n")[0]
            reason = " ".join((detail.get("message") or trace or "no reason given").split())
            yield Result(test, OUTCOMES[detail.tag], reason[:200], origin(detail.text or ""))


def origin(trace: str) -> tuple[str, ...]:
    """The project's innermost frames in the root cause of a Java stack trace."""
    cause = trace.rpartition("\nCaused by: ")[2]
    return tuple(re.findall(r"^\s+(at io\.vicinal\.\S+)", cause, re.MULTILINE)[:FRAMES])


def times(checkout: Path, run: Path) -> Iterator[str]:
    """The seconds of each module's tests, and of the slowest classes. Modules run side by side."""
    modules: defaultdict[str, float] = defaultdict(float)
    classes: defaultdict[str, float] = defaultdict(float)
    for report in reports(checkout, run):
        for name, seconds in durations(report):
            if report.parent == run:
                modules[f"{report.stem} (pytest)"] += seconds
            else:
                modules[report.parents[2].relative_to(checkout).as_posix()] += seconds
            classes[name] += seconds
    for title, found, most in ("module", modules, None), ("slowest", classes, SLOWEST):
        for name in sorted(found, key=found.__getitem__, reverse=True)[:most]:
            yield f"{title:<8}{found[name]:5.0f} s  {name}"


def durations(report: Path) -> list[tuple[str, float]]:
    """Maven's report of a class includes its fixtures. An incomplete report has no times."""
    try:
        root = ElementTree.parse(report).getroot()
    except ElementTree.ParseError:
        return []
    timed = [root] if root.tag == "testsuite" else root.iter("testcase")
    return [
        ((each.get("classname") or each.get("name", "")).rpartition(".")[2],
         float(each.get("time", "0").replace(",", "")))
        for each in timed
    ]


def step_outcome(status: Path) -> str:
    if not status.exists():
        return "not finished"
    code, seconds = status.read_text().split()
    return f"{'passed' if code == '0' else 'FAILED'} in {seconds} s"


def summary(checkout: Path, run: Path, steps: list[str]) -> Iterator[str]:
    for step in steps:
        yield f"{step:<14}{step_outcome(run / f'{step}.status')}"
    found = [result for report in reports(checkout, run) for result in results(report)]
    for reason, count in Counter(r.reason for r in found if r.outcome == "skipped").items():
        yield f"skipped {count}: {reason}"
    for failed in (result for result in found if result.outcome == "failed"):
        yield f"FAILED {failed.test}: {failed.reason}"
        yield from (f"    {frame}" for frame in failed.origin)
    counts = Counter(result.outcome for result in found)
    yield ", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped"))


if __name__ == "__main__":
    print("\nTimes", *times(Path(), Path(sys.argv[1])), sep="\n")
    print("\nSummary", *summary(Path(), Path(sys.argv[1]), sys.argv[2:]), sep="\n")
