"""Builds the systems, runs their rounds, and writes peers.md."""

import argparse
import contextlib
import dataclasses
import json
import pathlib
import tempfile

import kernels
from ann import page, tables, wordnet
from ann.commandline import say
from ann.errors import Refused

from peers import builds, data, driver, report, trial
from peers.systems import EMBEDDED, SERVED, SYSTEMS, System
from peers.trial import ROUND_UPSERTS, Contestant, Turn
from peers.truth import Truth

RAW = kernels.WORK / "peers.jsonl"


def compare(settings: argparse.Namespace, command: str) -> None:
    # The last round adds its own.
    most_writes = (settings.rounds + 1) * ROUND_UPSERTS
    if settings.rows + most_writes > wordnet.ROWS - wordnet.QUERIES:
        most = wordnet.ROWS - wordnet.QUERIES - most_writes
        raise Refused(f"--rows is {settings.rows}; expected at most {most}, or fewer --rounds", 2)
    systems = [system for system in SYSTEMS.values() if system.name in settings.systems]
    versions = {system.title.split(",")[0]: builds.install(system) for system in systems}
    wordnet.make()
    data.write_payloads(wordnet.TEXTS, data.PAYLOADS)
    truth = Truth(data.Data(wordnet.VECTORS, data.PAYLOADS, settings.rows), most_writes)
    lines: list[str] = []
    costs: list[report.Cost] = []
    RAW.write_bytes(b"")
    for mode in (EMBEDDED, SERVED):
        if rivals := [system for system in systems if system.mode == mode]:
            turns, their_costs = _measure(rivals, truth, settings)
            costs += their_costs
            with RAW.open("a", encoding="utf-8") as raw:
                raw.writelines(json.dumps(dataclasses.asdict(turn)) + "\n" for turn in turns)
            lines += report.section(mode, rivals, turns, settings.out)
    words = (
        f"Queries per CPU second, on {settings.rows:,} text embeddings of {wordnet.DIMENSION}"
        f" dimensions. Each returns {data.K} neighbors with their payloads."
        f" {tables.rounds(settings.rounds)}."
    )
    peers = ", ".join(f"{name} {version}" for name, version in versions.items() if version)
    lines += report.costs(costs)
    page.write(settings.out, "peers", words, lines, command, [("Peers", peers or "none")])


def _measure(
    systems: list[System], truth: Truth, settings: argparse.Namespace
) -> tuple[list[Turn], list[report.Cost]]:
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=kernels.WORK)))
        work.chmod(0o755)  # PostgreSQL may run as another user.
        built = [builds.provide(system, settings.rows, work / system.name) for system in systems]
        contestants, costs = [], []
        for system, build in zip(systems, built, strict=True):
            say(f"tuning: {system.name}")
            running = driver.running(system, work / system.name, settings.rows, "open")
            each = Contestant(stack.enter_context(running), truth, settings.rows)
            each.warm(settings.filters)
            for field in settings.filters:
                each.tune(field)
            contestants.append(each)
            costs.append(report.Cost(system, build, each.driver.meter.resident_bytes()))
        # Idle comes first, on the indexes as they were built.
        loads = [load == "writes" for load in ("idle", "writes") if load in settings.loads]
        turns = [turn for writing in loads for turn in _rounds(contestants, settings, writing)]
    return turns, costs


def _rounds(
    contestants: list[Contestant], settings: argparse.Namespace, writing: bool
) -> list[Turn]:
    turns: list[Turn] = []
    for number in range(1, settings.rounds + 1):
        say(f"{report.LOADS[writing]}: round {number} of {settings.rounds}")
        for each in contestants if writing else ():
            each.catch_up(number * ROUND_UPSERTS)
            if number == 1:
                each.warm(settings.filters)
        for field in settings.filters:
            turns += trial.play(contestants, field, number, writing)
    return turns
