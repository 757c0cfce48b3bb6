"""Libraries as joins of arrays in memory, each with its cheapest settings for recall 0.95.

A join is a build and a search, so training is kept as short as Vicinal's. Each library runs on one
thread, because threads that wait for each other would add to its CPU time.
"""

import math
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from ann import engines, environment
from ann.commandline import say
from ann.errors import Unavailable
from join_data import CHECKED, K, Sides

RECALL = 0.95
# Settings are compared on so many queries. The chosen one is then timed on all.
TUNING_QUERIES = 5_000
SAMPLED_PER_LIST = 40
ITERATIONS = 5
MOST_EFFORT = 512

# From queries, an effort and the number of rescored rows to the neighbors.
Search = Callable[[Any, int, int], Any]


@dataclass
class Index:
    """One way to build a library's index, and the shortlists that are tried with it."""

    note: str
    build: Callable[[Sides], Search]
    shortlists: tuple[int, ...] = (K,)


@dataclass
class Tuned:
    note: str
    join: Callable[[Sides], Any]

    def run(self, sides: Sides) -> tuple[float, float, float, str]:
        """The seconds, the CPU seconds and the recall of a whole join, and the settings."""
        begun = time.monotonic()
        found, cpu_seconds = _timed(partial(self.join, sides))
        return time.monotonic() - begun, cpu_seconds, _recall(sides, found), self.note


def _faiss(lists: int, codes: str, sides: Sides) -> Search:
    import faiss

    faiss.omp_set_num_threads(1)
    metric = faiss.METRIC_INNER_PRODUCT if sides.metric == "cosine" else faiss.METRIC_L2
    index: Any = faiss.index_factory(sides.targets.shape[1], f"IVF{lists},{codes}", metric)
    inverted: Any = faiss.extract_index_ivf(index)
    inverted.cp.niter = ITERATIONS
    index.train(sides.targets[: SAMPLED_PER_LIST * lists])
    index.add(sides.targets)

    def search(queries: Any, effort: int, shortlist: int) -> Any:
        inverted.nprobe = effort
        if shortlist > K:
            index.k_factor = shortlist / K
        return index.search(queries, K)[1]

    return search


def _scann(lists: int, block: int, sides: Sides) -> Search:
    import scann

    cosine = sides.metric == "cosine"
    builder = scann.scann_ops_pybind.builder(
        sides.targets, K, "dot_product" if cosine else "squared_l2"
    ).tree(
        lists,
        1,
        training_sample_size=SAMPLED_PER_LIST * lists,
        training_iterations=ITERATIONS,
        quantize_centroids=True,
    )
    builder.score_ah(block, training_sample_size=4096, training_iterations=ITERATIONS).reorder(K)
    builder.set_n_training_threads(1)
    index = builder.build()
    return lambda queries, effort, shortlist: index.search_batched(queries, K, shortlist, effort)[0]


def _hnswlib(links: int, construction: int, sides: Sides) -> Search:
    import hnswlib

    index = hnswlib.Index("l2", sides.targets.shape[1])
    index.init_index(len(sides.targets), M=links, ef_construction=construction)
    index.set_num_threads(1)
    index.add_items(sides.targets)

    def search(queries: Any, effort: int, _: int) -> Any:
        index.set_ef(effort)
        return index.knn_query(queries, K)[0]

    return search


def _descent(neighbors: int, sides: Sides) -> Any:
    import pynndescent

    graph = pynndescent.NNDescent(sides.targets, n_neighbors=neighbors, n_jobs=1, random_state=1)
    return graph.neighbor_graph[0][:, :K]


def _quantized(sides: Sides) -> Iterator[tuple[int, int, tuple[int, ...]]]:
    """Lists, the components that share a code of four bits, and shortlists for such codes."""
    rows, dimension = sides.targets.shape
    for factor in (0.5, 1, 2):
        for block in (2, 4):
            if dimension % block == 0:
                shortlists = tuple(times * block * K for times in (1, 2, 4))
                yield int(factor * math.sqrt(rows)), block, shortlists


def fast_scan(sides: Sides) -> Tuned | None:
    indexes = []
    for lists, block, shortlists in _quantized(sides):
        codes = f"PQ{sides.targets.shape[1] // block}x4fs,RFlat"
        build = partial(_faiss, lists, codes)
        indexes.append(Index(f"IVF{lists},{codes}, nprobe", build, shortlists))
    return cheapest(sides, indexes)


def scann_tree(sides: Sides) -> Tuned | None:
    try:
        engines.installed("scann")
    except Unavailable as e:
        say(f"scann may have no build for this release of Python; {e}")
        return None
    indexes = [
        Index(f"{lists} leaves, blocks of {block}, probes", partial(_scann, lists, block), tried)
        for lists, block, tried in _quantized(sides)
    ]
    return cheapest(sides, indexes)


def hnsw(sides: Sides) -> Tuned | None:
    environment.install("hnswlib")
    indexes = [
        Index(f"M 16, efConstruction {construction}, ef", partial(_hnswlib, 16, construction))
        for construction in (32, 64)
    ]
    return cheapest(sides, indexes)


def nn_descent(sides: Sides) -> Tuned | None:
    """Its graph is a self-join, and it takes part in no other. The first build compiles it."""
    if sides.queries is not sides.targets:
        return None
    environment.install("pynndescent")
    for neighbors in (13, 14, 15, 17, 20, 25, 30, 40, 60):
        recall = _recall(sides, _descent(neighbors, sides))
        say(f"n_neighbors {neighbors}: recall {recall:.3f}")
        if recall >= RECALL:
            return Tuned(f"n_neighbors {neighbors}", partial(_descent, neighbors))
    return None


def cheapest(sides: Sides, indexes: list[Index]) -> Tuned | None:
    """The settings with the least CPU time for a join; None if none reaches the recall."""
    best, least = None, math.inf
    some = sides.queries[:TUNING_QUERIES]
    for index in indexes:
        search, building = _timed(partial(index.build, sides))
        for shortlist in index.shortlists:
            effort = least_effort(sides, search, shortlist)
            if effort is None:
                continue
            _, searching = _timed(partial(search, some, effort, shortlist))
            seconds = building + searching * len(sides.queries) / len(some)
            note = f"{index.note} {effort}" + (f", {shortlist} rescored" if shortlist > K else "")
            say(f"{note}: about {seconds:.1f} CPU seconds, {building:.1f} of them to build")
            if seconds < least:
                best, least = Tuned(note, partial(_join, index, effort, shortlist)), seconds
    return best


def least_effort(sides: Sides, search: Search, shortlist: int) -> int | None:
    def suffices(effort: int) -> bool:
        return _recall(sides, search(sides.queries[:CHECKED], effort, shortlist)) >= RECALL

    too_little, enough = 0, 32
    while not suffices(enough):
        if enough >= MOST_EFFORT:
            return None
        too_little, enough = enough, 2 * enough
    while enough - too_little > 1:
        middle = (too_little + enough) // 2
        too_little, enough = (too_little, middle) if suffices(middle) else (middle, enough)
    return enough


def _join(index: Index, effort: int, shortlist: int, sides: Sides) -> Any:
    return index.build(sides)(sides.queries, effort, shortlist)


def _recall(sides: Sides, found: Any) -> float:
    checked = enumerate(found[:CHECKED].tolist())
    return sides.recall((query, row) for query, rows in checked for row in rows if row >= 0)


def _timed(work: Callable[[], Any]) -> tuple[Any, float]:
    used = time.process_time()
    return work(), time.process_time() - used


PEERS = {"fastscan": fast_scan, "scann": scann_tree, "pynndescent": nn_descent, "hnswlib": hnsw}
