"""WordNet's definitions as rows, three kinds of query, and their true neighbors."""

import functools
from collections.abc import Iterable, Iterator
from typing import Any

import numpy
import pyarrow
from ann import wordnet
from ann.commandline import say
from pyarrow import parquet
from scale.data import BATCH, blend, nearest, shared, vector_column

from questions.embeddings import Embeddings

QUERIES = wordnet.QUERIES
# The first so many queries of each kind have true neighbors.
JUDGED = 400
# The number of a batch of blends that no collection reaches.
HELD_OUT_BATCH = 1 << 30


def _questions() -> list[str]:
    folder = shared("text")
    xquad = parquet.read_table(folder / "xquad" / "queries.parquet").to_pylist()
    claims = parquet.read_table(folder / "scifact" / "queries.parquet").to_pylist()
    texts = [row["text"] for row in xquad + claims if row.get("lang", "en") == "en"]
    return [texts[i] for i in numpy.random.default_rng(wordnet.SEED).permutation(len(texts))]


def _first_distinct(texts: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(texts))[:QUERIES]


class Corpus:
    """The definitions themselves, or blends of them if more rows are wanted than there are."""

    def __init__(self, rows: int, model: str | None = None) -> None:
        wordnet.make_texts()
        embeddings = Embeddings(model)
        self._folder = embeddings.folder
        lines = wordnet.TEXTS.read_text(encoding="utf-8").splitlines()
        words, self._texts = zip(*(line.split("\t", 1) for line in lines), strict=True)
        self._batches = range(-(-rows // BATCH))
        self.rows = len(self._batches) * BATCH
        usable = len(lines) - QUERIES
        self.is_blended = self.rows > usable
        self._definitions = embeddings.of_definitions(self._texts, 0, min(usable, self.rows))
        held_out = (
            self._vectors(HELD_OUT_BATCH)
            if self.is_blended
            else embeddings.of_definitions(self._texts, usable, len(lines))
        )
        self.queries = {
            "held-out rows": held_out[-QUERIES:],
            "questions": embeddings.of("questions", _first_distinct(_questions())),
            "single words": embeddings.of("words", _first_distinct(filter(str.isalpha, words))),
        }

    @functools.cached_property
    def truth(self) -> dict[str, Any]:
        file = self._folder / f"neighbors-{self.rows}.npy"
        if not file.exists():
            say("finding the true neighbors")
            queries = numpy.vstack([each[:JUDGED] for each in self.queries.values()])
            numpy.save(file, nearest(queries, map(self._vectors, self._batches)))
        parts = numpy.split(numpy.load(file), len(self.queries))
        return {kind: part[:JUDGED] for kind, part in zip(self.queries, parts, strict=True)}

    def by_distance(self, query: Any) -> Any:
        """The ids of all rows, nearest first. The rows must not be blended."""
        return numpy.argsort(-(self._definitions @ query))

    def _vectors(self, batch: int) -> Any:
        if self.is_blended:
            return blend(self._definitions, batch)
        return self._definitions[batch * BATCH : (batch + 1) * BATCH]

    def record_batches(self) -> Iterator[Any]:
        for batch in self._batches:
            ids = numpy.arange(batch * BATCH, (batch + 1) * BATCH)
            texts = [self._texts[row] for row in ids % len(self._texts)]
            vectors = vector_column(self._vectors(batch))
            yield pyarrow.record_batch({"id": ids, "v": vectors, "text": texts})
