"""CPU and size of the three engines on the same documents."""

import contextlib
import pathlib
import random
import re
import statistics

from ann.commandline import say

from text import engines, relevance

SENTENCES = 4
# The first rounds only warm the compilers and caches.
LEAD = 14
ROUNDS = 21
MB = 1e6


def _documents(count: int, work: pathlib.Path) -> pathlib.Path:
    texts = [each["text"] for each in relevance.read("text/scifact/corpus.parquet")]
    texts += [each["extract"] for each in relevance.read("movies/movies.parquet")]
    sentences = [sentence for text in texts for sentence in re.split(r"(?<=\.) ", text)]
    chance = random.Random(1)
    made = (" ".join(chance.choices(sentences, k=SENTENCES)) for _ in range(count))
    return relevance.write_lines(work / "documents.txt", made)


def _queries(work: pathlib.Path) -> dict[str, tuple[str, pathlib.Path]]:
    """The operator and the file of each kind."""
    claims = [each["text"] for each in relevance.read("text/scifact/queries.parquet")]
    matches = (re.search(r"\b([a-z]{5,} [a-z]{4})[a-z]+\b", claim) for claim in claims)
    pairs = [pair for pair in matches if pair]
    long = relevance.write_lines(work / "claims.txt", claims)
    short = relevance.write_lines(work / "pairs.txt", (pair[0] for pair in pairs))
    unfinished = relevance.write_lines(work / "unfinished.txt", (pair[1] for pair in pairs))
    long_typos = relevance.write_lines(work / "claim-typos.txt", relevance.misspelled(claims))
    short_typos = relevance.write_lines(
        work / "pair-typos.txt", relevance.misspelled(pair[0] for pair in pairs)
    )
    return {
        "a claim, any term": ("any", long),
        "two words, any": ("any", short),
        "two words, all": ("all", short),
        "two words, a phrase": ("phrase", short),
        "a word and four letters, any, prefix": ("any+prefix", unfinished),
        "a word and four letters, all, prefix": ("all+prefix", unfinished),
        "a claim with a typo, any, fuzzy": ("any+fuzzy", long_typos),
        "two words with a typo, all, fuzzy": ("all+fuzzy", short_typos),
    }


def measure(count: int, work: pathlib.Path) -> tuple[list[str], list[list[str]]]:
    """The header and the rows of a table."""
    documents = _documents(count, work)
    with contextlib.ExitStack() as running:
        compared: dict[str, engines.Engine] = {
            "Vicinal": running.enter_context(engines.java("english", work / "Vicinal")),
            "Lucene": running.enter_context(engines.java("lucene", work / "Lucene")),
            "tantivy": engines.Tantivy(work / "tantivy"),
        }
        say(f"loading {documents.stat().st_size / MB:,.0f} MB")
        rows = [["CPU to load", *(f"{each.load(documents):.0f} s" for each in compared.values())]]
        for kind, (operator, file) in _queries(work).items():
            say(f"{rows[-1]}")
            asked = [name for name in compared if name != "tantivy" or "+" not in operator]
            micros: dict[str, list[float]] = {name: [] for name in asked}
            for _ in range(LEAD + ROUNDS):
                for name in asked:
                    seconds, found = compared[name].search(operator, file)
                    micros[name].append(1e6 * seconds / len(found))
            cells = {name: f"{statistics.median(micros[name][LEAD:]):,.0f} µs" for name in asked}
            rows.append([kind, *(cells.get(name, "") for name in compared)])
    sizes = (f"{engines.index_bytes(work / name) / MB:,.0f} MB" for name in compared)
    return ["", *compared], [rows[0], ["size of the index", *sizes], *rows[1:]]
