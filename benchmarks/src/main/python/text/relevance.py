"""The quality of rankings on data with judgments."""

import collections
import math
import pathlib
import random
import re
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

# The operator of each kind of query, and whether its text has a typo.
KINDS = {
    "nDCG@10": ("any", False),
    "fuzzy": ("any+fuzzy", False),
    "with a typo": ("any", True),
    "with a typo, fuzzy": ("any+fuzzy", True),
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


def ndcg(found: Iterable[object], wanted: set[object]) -> float:
    """The nDCG@10 of one ranking of at most ten ids."""
    ranks = (rank for rank, each in enumerate(found) if each in wanted)
    return _gain(ranks) / _gain(range(min(engines.K, len(wanted))))


def misspelled(texts: Iterable[str]) -> list[str]:
    """Each text with one edit in one of its words of four letters or more, if it has any."""
    chance = random.Random(1)
    edited = []
    for text in texts:
        words = list(re.finditer(r"[^\W\d_]{4,}", text))
        if words:
            word = chance.choice(words)
            at = chance.randrange(word.start(), word.end() - 1)
            here, after = text[at], text[at + 1]
            letters = {each for each in text.lower() if each.isalpha()}
            other = chance.choice(sorted(letters - {here}))
            two = chance.choice([after, other + here + after, other + after, after + here])
            text = text[:at] + two + text[at + 2 :]
        edited.append(text)
    return edited


def _ndcg(
    analyzer: str, corpus: Rows, queries: Rows, judged: Rows, work: pathlib.Path
) -> list[str]:
    """For each kind of query in KINDS."""
    relevant = collections.defaultdict(set)
    for each in judged:
        relevant[each["query_id"]].add(each["doc_id"])
    texts = (f"{each.get('title', '')} {each['text']}" for each in corpus)
    clean = [each["text"] for each in queries]
    cells = []
    with engines.java(analyzer, work / "judged") as engine:
        engine.load(write_lines(work / "judged.txt", texts))
        for operator, has_typo in KINDS.values():
            asked = write_lines(work / "asked.txt", misspelled(clean) if has_typo else clean)
            _, found = engine.search(operator, asked)
            total = 0.0
            for query, lines in zip(queries, found, strict=True):
                total += ndcg((corpus[line]["id"] for line in lines), relevant[query["id"]])
            cells.append(f"{total / len(queries):.4f}")
    return cells


def measure(work: pathlib.Path) -> list[list[str]]:
    """The data, the analyzer and the nDCG@10 of SciFact and of each language of XQuAD."""
    parts = ("corpus", "queries", "qrels")
    corpus, queries, judged = (read(f"text/scifact/{part}.parquet") for part in parts)
    rows = [["SciFact", "`english`", *_ndcg("english", corpus, queries, judged, work)]]
    xquad = [read(f"text/xquad/{part}.parquet") for part in parts]
    for language, analyzer in LANGUAGES.items():
        corpus, queries, judged = (
            [each for each in part if each.get("lang", language) == language] for part in xquad
        )
        quality = _ndcg(analyzer, corpus, queries, judged, work)
        rows.append([f"XQuAD, {language}", f"`{analyzer}`", *quality])
    return rows
