"""The quality of rankings on SciFact, which has judgments."""

import collections
import math
from pathlib import Path

import pytest
import vicinal
from pyarrow import parquet

FOLDERS = (each / "shared/data/text/scifact" for each in Path(__file__).resolve().parents)
SCIFACT = next(filter(Path.is_dir, FOLDERS), None)


def rows(part):
    return parquet.read_table(SCIFACT / f"{part}.parquet").to_pylist()


def gain(ranks):
    return sum(1 / math.log2(rank + 2) for rank in ranks)


def ndcg(search):
    """The mean nDCG@10 of a function from a text to its hits."""
    relevant = collections.defaultdict(set)
    for each in rows("qrels"):
        relevant[each["query_id"]].add(each["doc_id"])
    scores = []
    for query in rows("queries"):
        wanted = relevant[query["id"]]
        ranks = (rank for rank, hit in enumerate(search(query["text"])) if hit["id"] in wanted)
        scores.append(gain(ranks) / gain(range(min(10, len(wanted)))))
    return sum(scores) / len(scores)


@pytest.mark.slow  # Embeds 5,183 abstracts.
@pytest.mark.skipif(SCIFACT is None, reason="needs shared/data/text")
def test_a_hybrid_search_ranks_better_than_both_of_its_parts(db, name):
    corpus = rows("corpus")
    bodies = [f"{each['title']} {each['text']}" for each in corpus]
    papers = db.create_collection(
        name,
        vectors={"v": 384},
        types={"id": "int64", "body": "string"},
        text={"body": "english"},
        properties={"embedding.v.model": "all-MiniLM-L6-v2"},
    )
    papers.upsert(
        {"id": [each["id"] for each in corpus], "body": bodies, "v": papers.embed(bodies)}
    )

    keywords = ndcg(lambda text: papers.search(vicinal.Match(text), columns=[]))
    vectors = ndcg(lambda text: papers.search(text, columns=[]))
    hybrid = ndcg(lambda text: papers.hybrid_search(text, columns=[]))

    print(f"nDCG@10: keywords {keywords:.4f}, vectors {vectors:.4f}, hybrid {hybrid:.4f}")
    assert keywords >= 0.678
    assert hybrid > max(keywords, vectors)
