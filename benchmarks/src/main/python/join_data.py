"""The data sets of bin/bench join --data, and the recall of a join of them."""

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

import spark_session
from ann.errors import Refused

K = 10
SEED = 1
# The neighbours of so many queries are compared with the true ones.
CHECKED = 1000
# With so many independent components, IVF must probe at least as many lists as on real SIFT.
LATENT_DIMENSION = 14
BATCH = 20_000


def vectors(name: str, rows: int, dimension: int) -> Any:
    """At most so many vectors of a set, in random order."""
    import numpy
    import pyarrow.parquet
    from ann import texmex, wordnet

    random = numpy.random.default_rng(SEED)
    if name == "uniform":
        return random.random((rows, dimension), "f4")
    if name in ("latent", "rectified"):
        axes = random.standard_normal((LATENT_DIMENSION, dimension), "f4")
        linear = random.standard_normal((rows, LATENT_DIMENSION), "f4") @ axes
        # A projection on few axes loses nothing of the linear set, unlike real vectors.
        return linear if name == "latent" else numpy.maximum(linear, 0)
    if name == "wordnet":
        wordnet.make()
    file = wordnet.VECTORS if name == "wordnet" else Path(name)
    if not file.is_file() or file.suffix not in (".fvecs", ".bvecs", ".parquet"):
        expected = "rectified, latent, uniform, wordnet or a file of vectors"
        raise Refused(f"--data has '{name}'; expected {expected}", 2)
    if file.suffix == ".parquet":
        read = numpy.stack(pyarrow.parquet.read_table(file)["embedding"].to_numpy())
    else:
        read = texmex.read(file)
    return read[random.permutation(len(read))[:rows]].astype("f4")


class Sides:
    """Queries and targets. Vectors of length 1 are joined by cosine, which ranks as L2 does."""

    def __init__(self, name: str, rows: int, dimension: int) -> None:
        import numpy

        made = vectors(name, 2 * rows, dimension)
        self.name = Path(name).stem
        if len(made) == 2 * rows:
            self.queries, self.targets = made[:rows], made[rows:]
        else:
            self.queries = self.targets = made
        checked = self.queries[:CHECKED]
        unit = numpy.allclose(numpy.linalg.norm(checked, axis=1), 1, atol=1e-4)
        self.metric = "cosine" if unit else "euclidean"
        self.radii = self._radii(checked)
        self.rows = len(self.queries)

    def write(self, folder: Path) -> tuple[Path, Path]:
        """The Parquet files of the queries and the targets; a self-join has one."""
        queries, targets = folder / "queries.parquet", folder / "targets.parquet"
        spark_session.write_vectors(queries, self.queries)
        if self.queries is self.targets:
            return queries, queries
        spark_session.write_vectors(targets, self.targets)
        return queries, targets

    def _radii(self, checked: Any) -> Any:
        import faiss

        _, nearest = faiss.knn(checked, self.targets, K)
        return ((checked[:, None] - self.targets[nearest]) ** 2).sum(axis=2).max(axis=1)

    def recall(self, pairs: Iterable[Sequence[int]]) -> float:
        """A target counts if as near as the k-th true neighbour; a row itself does not."""
        queries, targets = map(list, zip(*set(map(tuple, pairs)), strict=True))
        squares = ((self.queries[queries] - self.targets[targets]) ** 2).sum(axis=1)
        found = (squares <= self.radii[queries] * (1 + 1e-5)).sum() / len(self.radii)
        free = int(self.queries is self.targets)
        return float((found - free) / (K - free))


class Blends:
    """A self-join of any size. Each row is a weighted sum of three embeddings, at length 1.

    The rows are made and compared with the checked ones a batch at a time, and are never held.
    """

    name, metric = "blends", "cosine"

    def __init__(self, embeddings: Any, rows: int) -> None:
        self.embeddings, self.rows = embeddings, rows
        self.truth: set[tuple[int, ...]] = set()

    def write(self, folder: Path) -> tuple[Path, Path]:
        file = folder / "queries.parquet"
        spark_session.write_batches(file, self._batches(), self.embeddings.shape[1])
        return file, file

    def _batches(self) -> Iterator[Any]:
        import faiss
        import numpy

        random = numpy.random.default_rng(SEED)
        nearest = faiss.ResultHeap(min(self.rows, CHECKED), K)
        for first in range(0, self.rows, BATCH):
            count = min(BATCH, self.rows - first)
            parts = self.embeddings[random.integers(0, len(self.embeddings), (count, 3))]
            rows = numpy.einsum("rp,rpd->rd", random.dirichlet([1] * 3, count).astype("f4"), parts)
            rows /= numpy.linalg.norm(rows, axis=1, keepdims=True)
            if first == 0:
                checked = rows[:CHECKED]
            squares, found = faiss.knn(checked, rows, min(K, count))
            nearest.add_result(squares, found + first)
            yield rows
        nearest.finalize()
        self.truth = {(q, t) for q, own in enumerate(nearest.I.tolist()) for t in own if t != q}

    def recall(self, pairs: Iterable[Sequence[int]]) -> float:
        return len(self.truth & set(map(tuple, pairs))) / len(self.truth)
