"""The measurements for each kind of query."""

import numpy
from scale import data, trials
from scale.engines import Engine, Vicinal

from questions.data import JUDGED, Corpus

FIRST = 40
# A node has so many queries to notice that their kind has changed.
LEAD = 200
# Both ladders grow by a fifth at each step.
EFS = [round(10 * 1.2**step) for step in range(34)]
PROBES = [round(4 * 1.2**step) for step in range(36)]
REFINE_FACTORS = (3, 5, 10)
REJECTED_SHARES = (0.01, 0.1, 0.5, 0.9)


def _forget_queries(engine: Vicinal) -> None:
    """Restarts the node without what it has learned from earlier queries."""
    engine.stop()
    for file in engine.folder.rglob("recall.json"):
        file.unlink()
    engine.start()


def defaults(engines: list[Vicinal], corpus: Corpus) -> list[list[str]]:
    """The recall and the CPU of searches that set nothing, in collections of one node."""
    lines = []
    for kind, queries in corpus.queries.items():
        truth = corpus.truth[kind]
        _forget_queries(engines[0])
        for engine in engines:
            first, _ = trials.run(engine, queries[:FIRST], {}, truth[:FIRST])
            later, _ = trials.run(engine, queries[FIRST:JUDGED], {}, truth[FIRST:])
            engine.await_idle()
            ((millis, _),) = trials.alternate([trials.searches(engine, queries, {})])
            figures = [f"{first:.3f}", f"{later:.3f}", f"{millis:.1f}"]
            lines.append([f"`{engine.index}`", kind, *figures])
    return sorted(lines)


def changes(engine: Vicinal, corpus: Corpus) -> list[str]:
    """For each target, the recall of single words that follow queries like the rows."""
    line = [f"`{engine.index}`"]
    words, truth = corpus.queries["single words"], corpus.truth["single words"]
    for target in trials.TARGETS:
        effort = {"recallTarget": target}
        for query in corpus.queries["held-out rows"][:LEAD]:
            engine.search(query, effort)
        engine.await_idle()
        for query in words[-LEAD:]:
            engine.search(query, effort)
        recall, _ = trials.run(engine, words[:JUDGED], effort, truth)
        line.append(f"{recall:.3f}")
    engine.await_idle()
    return line


def rejected_surroundings(engine: Vicinal, corpus: Corpus) -> list[str]:
    """For each share, the recall of default searches whose filter rejects the nearest rows."""
    line = [f"`{engine.index}`"]
    queries = [*corpus.queries["questions"][:FIRST], *corpus.queries["single words"][:FIRST]]
    orders = numpy.array([corpus.by_distance(query) for query in queries])
    for share in REJECTED_SHARES:
        count = int(share * corpus.rows)
        found = [
            engine.search(query, {"filter": f"id NOT IN ({','.join(map(str, order[:count]))})"})
            for query, order in zip(queries, orders, strict=True)
        ]
        line.append(f"{data.recall(found, orders[:, count : count + data.K]):.3f}")
    return line


def at_equal_recall(loaded: list[tuple[Engine, Corpus]]) -> list[list[str]]:
    """The CPU of questions at the least effort that reaches the recall."""
    lines, rounds = [], []
    for engine, corpus in loaded:
        queries, truth = corpus.queries["questions"], corpus.truth["questions"]
        engine.ladders = (
            [[{"ef": ef} for ef in EFS]]
            if isinstance(engine, Vicinal)
            else [[{"nprobes": n, "refine": refine} for n in PROBES] for refine in REFINE_FACTORS]
        )
        effort, recall = trials.cheapest(engine, queries[:LEAD], truth[:LEAD])
        settings = ", ".join(f"{name} {value}" for name, value in effort.items())
        lines.append([settings, f"{recall:.3f}"])
        rounds.append(trials.searches(engine, queries.repeat(trials.ROUNDS, axis=0), effort))
    timed = zip(lines, trials.alternate(rounds), strict=True)
    return [[*line, f"{millis:.1f}", f"{ratio:.2f}"] for line, (millis, ratio) in timed]
