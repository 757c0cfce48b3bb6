"""Blends of real text embeddings, their queries, and the true neighbours."""

import pathlib
from collections.abc import Iterator
from typing import Any

import kernels
import numpy
import pyarrow
from ann import datasets
from ann.commandline import say
from ann.errors import Refused
from pyarrow import parquet

DIMENSION = 384
K = 10
BATCH = 2_000
QUERIES = 200
TEXT_BYTES = 400
# Both columns that filters test are spread evenly below this.
BUCKETS = 10_000
FILTERS = [(column, below) for column in ("random", "topic") for below in (5_000, 100, 1)]
# Foreign queries: so many come first, and the next QUERIES are measured.
FOREIGN_LEAD = 500


def _embeddings(file: pathlib.Path) -> Any:
    column = parquet.read_table(file, columns=["embedding"])["embedding"].combine_chunks()
    return column.flatten().to_numpy().reshape(-1, DIMENSION)


class Blends:
    """Each row is a weighted sum of three film plots' embeddings, at length 1."""

    def __init__(self, rows: int) -> None:
        movies = datasets.shared_folder(kernels.ROOT, "movies")
        products = datasets.shared_folder(kernels.ROOT, "er")
        if movies is None or products is None:
            raise Refused("expected shared/data/movies and er; see docs/benchmarks/data.md")
        self.batches = -(-rows // BATCH)
        self.rows = self.batches * BATCH
        self._films = _embeddings(movies / "movie_embeddings.parquet")
        plots = parquet.read_table(movies / "movies.parquet", columns=["extract"])["extract"]
        self._text = " ".join(plots.to_pylist()).encode("ascii", "ignore").decode()
        self.queries = self._vectors(self.batches)[:QUERIES]
        self.spare_queries = self._vectors(self.batches + 1)
        self.cold_queries = self._vectors(self.batches + 2)
        offers = _embeddings(products / "abt_buy" / "abt.parquet")
        order = numpy.random.default_rng(2).permutation(len(offers))
        self.foreign = offers[order[: FOREIGN_LEAD + QUERIES]]
        self._direction = numpy.linalg.svd(self._films - self._films.mean(0), False)[2][0]
        self._topics = numpy.sort(
            numpy.concatenate([self._vectors(n) @ self._direction for n in range(self.batches)])
        )
        self.truth = self._truth(kernels.WORK / "scale" / f"truth-{self.rows}.npz")

    def _vectors(self, batch: int) -> Any:
        random = numpy.random.default_rng([1, batch])
        parts = self._films[random.integers(0, len(self._films), (BATCH, 3))]
        sums = numpy.einsum("rp,rpd->rd", random.dirichlet([1, 1, 1], BATCH).astype("f4"), parts)
        return sums / numpy.linalg.norm(sums, axis=1, keepdims=True)

    def _columns(self, batch: int) -> dict[str, Any]:
        vectors = self._vectors(batch)
        place = numpy.searchsorted(self._topics, vectors @ self._direction)
        return {
            "id": numpy.arange(batch * BATCH, (batch + 1) * BATCH),
            "v": vectors,
            "random": numpy.random.default_rng([3, batch]).integers(0, BUCKETS, BATCH, "i4"),
            "topic": (place * BUCKETS // self.rows).astype("i4"),
        }

    def record_batches(self) -> Iterator[Any]:
        for batch in range(self.batches):
            columns = self._columns(batch)
            starts = columns["id"] * TEXT_BYTES % (len(self._text) - TEXT_BYTES)
            components = pyarrow.array(columns["v"].ravel())
            columns["v"] = pyarrow.FixedSizeListArray.from_arrays(components, DIMENSION)
            columns["text"] = [self._text[start : start + TEXT_BYTES] for start in starts]
            yield pyarrow.record_batch(columns)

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


def _best(scores: Any, rows: Any) -> Any:
    count = min(K, len(rows))
    return numpy.array(
        [rows[numpy.argpartition(-each[rows], count - 1)[:count]] for each in scores]
    )


def recall(found: list[list[int]], truth: Any) -> float:
    pairs = zip(found, truth.tolist(), strict=True)
    return sum(len(set(ids) & set(nearest)) for ids, nearest in pairs) / max(1, int(truth.size))
