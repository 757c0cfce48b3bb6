"""The tables and plots of peers.md."""

import collections
import dataclasses
import pathlib
import statistics
from collections.abc import Sequence

from ann import chart, tables
from ann.results import Spread, speed_at

from peers.builds import Build
from peers.data import FIELDS, NO_FILTER
from peers.systems import System
from peers.trial import TARGETS, Point, Setting, Turn

FILTERS = {NO_FILTER: "no filter", **{name: f"{100 / n:g} %" for name, n in FIELDS.items()}}
LOADS = {False: "idle", True: "under writes"}
LEAST_PLOTTED_RECALL = 0.85


class Curves:
    """The turns of one system in one row. A setting's recall is the mean over all rounds."""

    def __init__(self, turns: Sequence[Turn]) -> None:
        self._turns: dict[Setting, list[Turn]] = collections.defaultdict(list)
        for turn in sorted(turns, key=lambda turn: (turn.setting, turn.round)):
            self._turns[turn.setting].append(turn)
        self.recalls = {
            setting: statistics.fmean(turn.recall for turn in of)
            for setting, of in self._turns.items()
        }

    def speeds(self, recall: float) -> list[float]:
        """Those of each round, by the way with the best median; none if no way gets there."""
        by_way = []
        for way in {setting.way for setting in self._turns}:
            rounds = zip(*(of for at, of in self._turns.items() if at.way == way), strict=True)
            curves = ([(self.recalls[at.setting], at.speed) for at in of] for of in rounds)
            speeds = [speed_at(recall, curve) for curve in curves]
            by_way.append([speed.qps for speed in speeds if speed])
        return max(filter(None, by_way), key=statistics.median, default=[])

    def frontier(self) -> list[Point]:
        """The settings that no other beats in both recall and speed."""
        points = {
            (self.recalls[setting], statistics.median(turn.speed for turn in of))
            for setting, of in self._turns.items()
        }
        best: list[Point] = []
        for recall, speed in sorted(points, reverse=True):
            if not best or (speed > best[0][1] and recall >= LEAST_PLOTTED_RECALL):
                best.insert(0, (recall, speed))
        return best


@dataclasses.dataclass(frozen=True)
class Case:
    """A row of the page."""

    field: str
    writing: bool
    curves: dict[System, Curves]

    @property
    def title(self) -> str:
        return f"{FILTERS[self.field]}, {LOADS[self.writing]}"

    def cells(self, recall: float) -> list[str]:
        speeds = {system: curves.speeds(recall) for system, curves in self.curves.items()}
        cells = [
            tables.number(statistics.median(speeds[system]))
            if speeds[system]
            else f"{tables.NONE} (recall {max(curves.recalls.values()):.3f} at most)"
            for system, curves in self.curves.items()
        ]
        return [self.title, *cells, verdict(speeds)]


def verdict(speeds: dict[System, list[float]]) -> str:
    """Vicinal's ratio to the best peer of each round."""
    own = [of for system, of in speeds.items() if system.is_vicinal]
    peers = {system: of for system, of in speeds.items() if of and not system.is_vicinal}
    if not own or not peers:
        return tables.NONE
    best = max(peers, key=lambda system: statistics.median(peers[system])).title
    if not own[0]:
        return f"**behind** {best}"
    rounds = zip(own[0], *peers.values(), strict=True)
    ratios = [ours / max(theirs) for ours, *theirs in rounds]
    ratio = Spread.of(ratios)
    is_ahead = ratio.median > 1
    agreeing = sum((each > 1) == is_ahead for each in ratios)
    doubt = f" in {agreeing} of {len(ratios)} rounds" if agreeing < len(ratios) else ""
    return f"{tables.spread(ratio)}, {'ahead of' if is_ahead else '**behind**'} {best}{doubt}"


def section(mode: str, systems: list[System], turns: list[Turn], out: pathlib.Path) -> list[str]:
    """Of the systems that are embedded, or served. Writes their plots."""
    cases = []
    for field, writing in dict.fromkeys((turn.field, turn.writing) for turn in turns):
        of = [turn for turn in turns if (turn.field, turn.writing) == (field, writing)]
        curves = {each: Curves([at for at in of if at.system == each.name]) for each in systems}
        cases.append(Case(field, writing, curves))
    lines = [f"## {mode.capitalize()}", ""]
    for recall in TARGETS:
        heads = [f"recall {recall}", *(each.title for each in systems), "Vicinal to the best peer"]
        lines += [*tables.table(heads, [case.cells(recall) for case in cases]), ""]
    for case in cases:
        title = f"{mode.capitalize()}, {case.title}"
        file = f"peers/{mode}-{case.field}-{'writes' if case.writing else 'idle'}.svg"
        frontiers = {system.title: curves.frontier() for system, curves in case.curves.items()}
        (out / file).parent.mkdir(exist_ok=True)
        (out / file).write_text(chart.svg(f"{title}, on one processor", frontiers), "utf-8")
        lines += [f"![{title}]({file})", ""]
    return lines


@dataclasses.dataclass(frozen=True)
class Cost:
    system: System
    build: Build
    resident_bytes: int


def costs(of: list[Cost]) -> list[str]:
    rows = [
        [
            f"{cost.system.title}, {cost.system.mode}",
            tables.number(cost.build.cpu_seconds),
            tables.number(cost.resident_bytes, unit=tables.MIB),
            tables.number(cost.build.disk_bytes, unit=tables.MIB),
        ]
        for cost in of
    ]
    heads = ["system", "build, CPU s", "resident, MiB", "files, MiB"]
    return ["## Build time and memory", "", *tables.table(heads, rows)]
