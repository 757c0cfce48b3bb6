"""The quality of rankings on data with judgments."""

import collections
import math
import pathlib
from collections.abc import Iterable
from typing import Any

import kernels
from ann import datasets
from ann.errors import Refused
from pyarrow import parquet

from text import engines

# The analyzer of each language of XQuAD.
LANGUAGES = {
    "ar": "arabic",
    "de": "german",
    "el": "greek",
    "en": "english",
    "es": "spanish",
    "hi": "hindi",
    "ro": "romanian",
    "ru": "russian",
    "th": "thai",
    "tr": "turkish",
    "vi": "standard",
    "zh": "cjk",
}

Rows = list[dict[str, Any]]


def read(path: str) -> Rows:
    """A Parquet file below shared/data."""
    name, _, rest = path.partition("/")
    folder = datasets.shared_folder(kernels.ROOT, name)
    if folder is None:
        raise Refused(f"expected shared/data/{name}; see docs/benchmarks/data.md")
    return list(parquet.read_table(folder / rest).to_pylist())


def write_lines(file: pathlib.Path, texts: Iterable[str]) -> pathlib.Path:
    with file.open("w", encoding="utf-8") as lines:
        lines.writelines(" ".join(text.split()) + "\n" for text in texts)
    return file


def _gain(ranks: Iterable[int]) -> float:
    return sum(1 / math.log2(rank + 2) for rank in ranks)


def _ndcg(analyzer: str, corpus: Rows, queries: Rows, judged: Rows, work: pathlib.Path) -> float:
    relevant = collections.defaultdict(set)
    for each in judged:
        relevant[each["query_id"]].add(each["doc_id"])
    texts = (f"{each.get('title', '')} {each['text']}" for each in corpus)
    with engines.java(analyzer, work / "judged") as engine:
        engine.load(write_lines(work / "judged.txt", texts))
        asked = write_lines(work / "asked.txt", (each["text"] for each in queries))
        _, found = engine.search("any", asked)
    total = 0.0
    for query, lines in zip(queries, found, strict=True):
        wanted = relevant[query["id"]]
        ranks = (rank for rank, line in enumerate(lines) if corpus[line]["id"] in wanted)
        total += _gain(ranks) / _gain(range(min(engines.K, len(wanted))))
    return total / len(queries)


def measure(work: pathlib.Path) -> list[list[str]]:
    """The data, the analyzer and the nDCG@10 of SciFact and of each language of XQuAD."""
    parts = ("corpus", "queries", "qrels")
    corpus, queries, judged = (read(f"text/scifact/{part}.parquet") for part in parts)
    rows = [["SciFact", "`english`", f"{_ndcg('english', corpus, queries, judged, work):.4f}"]]
    xquad = [read(f"text/xquad/{part}.parquet") for part in parts]
    for language, analyzer in LANGUAGES.items():
        corpus, queries, judged = (
            [each for each in part if each.get("lang", language) == language] for part in xquad
        )
        quality = _ndcg(analyzer, corpus, queries, judged, work)
        rows.append([f"XQuAD, {language}", f"`{analyzer}`", f"{quality:.4f}"])
    return rows
