"""Blends of real text embeddings, their queries, and the true neighbours."""

import pathlib
from collections.abc import Iterable, Iterator
from typing import Any

import kernels
import numpy
import pyarrow
from ann import datasets
from ann.commandline import say
from ann.errors import Refused
from pyarrow import parquet

DIMENSION = 384
SHORT_DIMENSION = 128
K = 10
BATCH = 2_000
QUERIES = 200
TEXT_BYTES = 400
# Both columns that filters test are spread evenly below this.
BUCKETS = 10_000
FILTERS = [(column, below) for column in ("random", "topic") for below in (5_000, 1_000, 100, 1)]
# Foreign queries: so many come first, and the next QUERIES are measured.
FOREIGN_LEAD = 500


def embeddings(file: pathlib.Path) -> Any:
    column = parquet.read_table(file, columns=["embedding"])["embedding"].combine_chunks()
    return column.flatten().to_numpy().reshape(-1, DIMENSION)


def shared(name: str) -> pathlib.Path:
    folder: pathlib.Path | None = datasets.shared_folder(kernels.ROOT, name)
    if folder is None:
        raise Refused(f"expected shared/data/{name}; see docs/benchmarks/data.md")
    return folder


def blend(embeddings: Any, batch: int) -> Any:
    """Each row is a weighted sum of three embeddings, at length 1."""
    random = numpy.random.default_rng([1, batch])
    parts = embeddings[random.integers(0, len(embeddings), (BATCH, 3))]
    sums = numpy.einsum("rp,rpd->rd", random.dirichlet([1, 1, 1], BATCH).astype("f4"), parts)
    return sums / numpy.linalg.norm(sums, axis=1, keepdims=True)


def vector_column(vectors: Any) -> Any:
    return pyarrow.FixedSizeListArray.from_arrays(pyarrow.array(vectors.ravel()), vectors.shape[1])


class Blends:
    """Blends of film plots, with a text and two columns for filters."""

    def __init__(self, rows: int) -> None:
        movies, products = shared("movies"), shared("er")
        self.batches = -(-rows // BATCH)
        self.rows = self.batches * BATCH
        self._films = embeddings(movies / "movie_embeddings.parquet")
        plots = parquet.read_table(movies / "movies.parquet", columns=["extract"])["extract"]
        self._text = " ".join(plots.to_pylist()).encode("ascii", "ignore").decode()
        self.queries = self.vectors(self.batches)[:QUERIES]
        self.spare_queries = self.vectors(self.batches + 1)
        self.cold_queries = self.vectors(self.batches + 2)
        offers = embeddings(products / "abt_buy" / "abt.parquet")
        order = numpy.random.default_rng(2).permutation(len(offers))
        self.foreign = offers[order[: FOREIGN_LEAD + QUERIES]]
        self._direction = numpy.linalg.svd(self._films - self._films.mean(0), False)[2][0]
        self._topics = numpy.sort(
            numpy.concatenate([self.vectors(n) @ self._direction for n in range(self.batches)])
        )
        self.truth = self._truth(kernels.WORK / "scale" / f"truth-{self.rows}-{len(FILTERS)}.npz")

    def vectors(self, batch: int) -> Any:
        return blend(self._films, batch)

    def _columns(self, batch: int) -> dict[str, Any]:
        vectors = self.vectors(batch)
        place = numpy.searchsorted(self._topics, vectors @ self._direction)
        return {
            "id": numpy.arange(batch * BATCH, (batch + 1) * BATCH),
            "v": vectors,
            "random": numpy.random.default_rng([3, batch]).integers(0, BUCKETS, BATCH, "i4"),
            "topic": (place * BUCKETS // self.rows).astype("i4"),
        }

    def record_batch(self, batch: int, vectors: Any = None) -> Any:
        """The rows of a batch, with their own vectors or with others."""
        columns = self._columns(batch)
        starts = columns["id"] * TEXT_BYTES % (len(self._text) - TEXT_BYTES)
        columns["v"] = vector_column(columns["v"] if vectors is None else vectors)
        columns["text"] = [self._text[start : start + TEXT_BYTES] for start in starts]
        return pyarrow.record_batch(columns)

    def record_batches(self) -> Iterator[Any]:
        return map(self.record_batch, range(self.batches))

    def _truth(self, file: pathlib.Path) -> dict[str, Any]:
        """The ids of the nearest rows: of "all", under each filter, and of "foreign" queries."""
        if not file.exists():
            say("finding the true neighbours")
            queries = numpy.vstack([self.queries, self.foreign[FOREIGN_LEAD:]])
            scores = numpy.empty((len(queries), self.rows), "f4")
            buckets = {column: numpy.empty(self.rows, "i4") for column, _ in FILTERS}
            for batch in range(self.batches):
                columns = self._columns(batch)
                scores[:, batch * BATCH : (batch + 1) * BATCH] = queries @ columns["v"].T
                for column, values in buckets.items():
                    values[columns["id"]] = columns[column]
            every = numpy.arange(self.rows)
            truth = {
                "all": _best(scores[:QUERIES], every),
                "foreign": _best(scores[QUERIES:], every),
            }
            for column, below in FILTERS:
                truth[f"{column} < {below}"] = _best(
                    scores[:QUERIES], every[buckets[column] < below]
                )
            file.parent.mkdir(parents=True, exist_ok=True)
            numpy.savez(file, **truth)
        return dict(numpy.load(file))


class Drift:
    """Replaces three rows in ten by blends of scientific papers. Half of its queries are such."""

    def __init__(self, blends: Blends) -> None:
        self._blends = blends
        self._papers = embeddings(shared("er") / "dblp_acm" / "dblp.parquet")
        self._replaced = [batch for batch in range(blends.batches) if batch % 10 < 3]
        self.queries = self._mixed(blends.batches)[:QUERIES]
        self.spare_queries = self._mixed(blends.batches + 1)
        self.truth = nearest(self.queries, map(self._vectors, range(blends.batches)))

    def _mixed(self, batch: int) -> Any:
        queries = self._blends.vectors(batch)
        queries[::2] = blend(self._papers, batch)[::2]
        return queries

    def _vectors(self, batch: int) -> Any:
        is_new = batch in self._replaced
        return blend(self._papers, batch) if is_new else self._blends.vectors(batch)

    def record_batches(self) -> Iterator[Any]:
        return (self._blends.record_batch(batch, self._vectors(batch)) for batch in self._replaced)


class ShortBlends:
    """Blends of the films' first principal components, without other columns."""

    def __init__(self, rows: int) -> None:
        films = embeddings(shared("movies") / "movie_embeddings.parquet")
        axes = numpy.linalg.svd(films, False)[2][:SHORT_DIMENSION]
        self._films = films @ axes.T
        self.batches = -(-rows // BATCH)
        self.rows = self.batches * BATCH
        self.queries = blend(self._films, self.batches)[:QUERIES]
        self.spare_queries = blend(self._films, self.batches + 1)
        self.truth = nearest(self.queries, (blend(self._films, n) for n in range(self.batches)))

    def record_batches(self) -> Iterator[Any]:
        for batch in range(self.batches):
            ids = numpy.arange(batch * BATCH, (batch + 1) * BATCH)
            yield pyarrow.record_batch({"id": ids, "v": vector_column(blend(self._films, batch))})


def nearest(queries: Any, batches: Iterable[Any]) -> Any:
    """The numbers of the nearest rows of each query, counted through all batches."""
    scores = numpy.full((len(queries), K), -numpy.inf, "f4")
    ids = numpy.zeros((len(queries), K), "i8")
    for batch, vectors in enumerate(batches):
        found = queries @ vectors.T
        for query in numpy.flatnonzero(found.max(1) > scores.min(1)):
            both = numpy.concatenate([scores[query], found[query]])
            numbers = numpy.concatenate([ids[query], numpy.arange(BATCH) + batch * BATCH])
            best = numpy.argpartition(-both, K - 1)[:K]
            scores[query], ids[query] = both[best], numbers[best]
    return ids


def _best(scores: Any, rows: Any) -> Any:
    count = min(K, len(rows))
    return numpy.array(
        [rows[numpy.argpartition(-each[rows], count - 1)[:count]] for each in scores]
    )


def recall(found: list[list[int]], truth: Any) -> float:
    pairs = zip(found, truth.tolist(), strict=True)
    return sum(len(set(ids) & set(nearest)) for ids, nearest in pairs) / max(1, int(truth.size))
