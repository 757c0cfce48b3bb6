"""What a system has to do to be compared."""

import abc
import contextlib
import dataclasses
import itertools
import pathlib
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from peers.data import Query, Row

M = 16
EF_CONSTRUCTION = 200
LOADED_TOGETHER = 1000

# The id and the definition of each neighbor.
Hits = list[tuple[int, str]]


@dataclasses.dataclass(frozen=True)
class Search:
    """Only `run` is measured. `read` makes of its answer the hits of each query."""

    run: Callable[[], Any]
    read: Callable[[Any], Iterable[Hits]]


class Store(abc.ABC):
    """One system on the files of a folder. What it opens is closed with the stack."""

    def __init__(self, folder: pathlib.Path, stack: contextlib.ExitStack) -> None:
        self.folder, self.stack = folder, stack
        self.server: int | None = None

    @abc.abstractmethod
    def build(self, rows: Iterator[Row], count: int) -> None:
        """Leaves the rows and their indexes in the empty folder."""

    @abc.abstractmethod
    def open(self) -> None:
        """Opens what another process has built."""

    @abc.abstractmethod
    def search(self, queries: list[Query], way: str, effort: int) -> Search:
        """Prepares the requests."""

    @abc.abstractmethod
    def upsert(self, rows: list[Row]) -> Callable[[], object]:
        """Prepares the request."""

    def maintain(self) -> None:  # noqa: B027 (most systems need none)
        """Does what the system's manual asks of its user after a few hundred upserts."""


def batches[T](items: Iterable[T], size: int) -> Iterator[list[T]]:
    remaining = iter(items)
    while batch := list(itertools.islice(remaining, size)):
        yield batch


def by_filter(queries: list[Query], search: Callable[[list[Query]], Search]) -> Search:
    """For a call that takes many vectors, but only one filter."""
    groups: dict[int, list[Query]] = {}
    for query in queries:
        groups.setdefault(query.value, []).append(query)
    searches = {value: search(group) for value, group in groups.items()}

    def read(answers: dict[int, Any]) -> list[Hits]:
        hits = {value: iter(searches[value].read(answer)) for value, answer in answers.items()}
        return [next(hits[query.value]) for query in queries]

    return Search(lambda: {value: each.run() for value, each in searches.items()}, read)
