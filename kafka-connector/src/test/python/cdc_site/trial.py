"""Changes the source tables round by round, and compares each collection with its table.

The seed decides the changes and the restarts, but not what a process is doing when it dies.
"""

import itertools
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from random import Random

from process_cluster import NODES

from cdc_site.build import Build
from cdc_site.mirror import Mirror
from cdc_site.pipelines import PIPELINES, Pipeline
from cdc_site.services import PATIENCE_SECONDS, POLL_SECONDS
from cdc_site.site import Site
from cdc_site.source_table import SourceTable

EDITS = 25
# After a round's last row has arrived, expired records may wait a minute for their sweep.
SETTLING_SECONDS = 120


class Lane:
    """A table of its own for one pipeline, so that no remedy hides the fault of another."""

    def __init__(self, site: Site, name: str, seed: int) -> None:
        self.name = name
        random = Random(f"{seed} {name}")
        self.table = SourceTable(site.postgres, name.replace("-", "_"), random)
        self.pipeline = PIPELINES[name](site, self.table)
        self.remedies: set[str] = set()
        self._updated_again: set[tuple[str, str]] = set()
        self._mirror: Mirror | None = None
        self._deadline = 0.0

    def start(self) -> None:
        site = self.pipeline.site
        self._mirror = Mirror(site.nodes, self.table.name, self.pipeline.chunked)
        self.pipeline.start()

    def undo_remedies(self) -> None:
        """Lets the same events stop the pipeline again."""
        self.table.set_replica_identity("DEFAULT")
        if self.pipeline.options:
            self.pipeline.options = {}
            self.pipeline.start()

    def change(self, event: str | None) -> None:
        if event in self.pipeline.events:
            getattr(self.table, event)()
        self.table.edit(EDITS)
        self.pipeline.table_changed()
        self._deadline = time.monotonic() + PATIENCE_SECONDS

    def is_equal(self) -> bool:
        """Compares collection and table, after following a remedy if the pipeline prints one."""
        try:
            error = self.pipeline.failure()
            differences = self._mirror.differences(self.table.live_rows())
        except OSError as restarting:
            assert time.monotonic() < self._deadline, f"{self.name}: {restarting}"
            return False
        if error:
            self._follow(error)
            return False
        for lacking in self.pipeline.lacking_rows() - self._updated_again:
            self.table.update_again(int(lacking[1]))
            self._updated_again.add(lacking)
        if self.table.last_doc not in differences:
            self._deadline = min(self._deadline, time.monotonic() + SETTLING_SECONDS)
        assert not differences or time.monotonic() < self._deadline, (
            f"{self.name} runs without a word, and its collection differs from its table: "
            + "; ".join(f"row {doc} {problem}" for doc, problem in sorted(differences.items())))
        return not differences

    def _follow(self, error: str) -> None:
        before = dict(self.pipeline.options)
        kind = self.pipeline.follow(error)
        assert self.pipeline.options != before, f"{self.name}: the remedy did not help: {error}"
        print(f"  {self.name} has stopped: {kind}", flush=True)
        self.remedies.add(kind)
        self.pipeline.start()
        self._deadline = time.monotonic() + PATIENCE_SECONDS


def shuffled_again_and_again(choices: Sequence[str], random: Random) -> Iterator[str]:
    while True:
        yield from random.sample(choices, len(choices))


def settle(lanes: list[Lane]) -> None:
    unequal = lanes
    while unequal := [lane for lane in unequal if not lane.is_equal()]:
        time.sleep(POLL_SECONDS)


def restart(victim: str, site: Site, lanes: list[Lane], random: Random) -> None:
    if victim == "node":
        site.restart_node(random.choice(NODES))
    elif victim == "postgres":
        site.postgres.restart()
    elif victim == "debezium":
        site.kafka.restart_worker()
    else:
        next(lane for lane in lanes if lane.name == victim).pipeline.crash()


def run(build: Build, folder: Path, pipelines: list[str], seed: int, rounds: int,
        victims: list[str] | None = None) -> dict[str, set[str]]:
    """Returns the kinds of errors whose remedies each pipeline has needed.

    `victims` are restarted once each; by default, each round restarts any server or pipeline.
    """
    random = Random(seed)
    began = time.monotonic()
    with Site(build, folder) as site:
        lanes = [Lane(site, name, seed) for name in pipelines]
        streamed = [lane.table.name for lane in lanes if lane.pipeline.reads_topic]
        if streamed:
            site.kafka.capture(site.postgres.port, streamed)
        site.nodes.await_ready()
        for lane in lanes:
            lane.start()
            lane.change(None)
        settle(lanes)
        events = shuffled_again_and_again(Pipeline.events, random)
        anybody = ["node", "postgres", *(["debezium"] if streamed else []), *pipelines]
        restarts = (shuffled_again_and_again(anybody, random) if victims is None
                    else itertools.chain(victims, itertools.repeat(None)))
        for number, event, victim in zip(range(rounds), events, restarts, strict=False):
            print(f"round {number + 1} of {rounds} at {time.monotonic() - began:.0f} s:"
                  f" {event}, and a restart of {victim or 'nothing'}", flush=True)
            for lane in lanes:
                if number > 0 and number % len(Pipeline.events) == 0:
                    lane.undo_remedies()
                lane.change(event)
            if victim:
                restart(victim, site, lanes, random)
            settle(lanes)
    return {lane.name: lane.remedies for lane in lanes}
