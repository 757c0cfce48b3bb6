"""Runs the judged queries of SciFact and Abt-Buy as hybrid searches, with and without reranking."""

import collections
import os
import statistics
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import repeat
from typing import Any

import vicinal
from text import relevance

from cluster import processes

HEADS = ["data", "reranked candidates", "nDCG@10", "recall@1", "the node's CPU for a query"]
_COLUMN = "body"

Search = Callable[[Mapping[str, Any], vicinal.Rerank | None], vicinal.Result]


@dataclass(frozen=True)
class _Case:
    name: str
    queries: relevance.Rows
    relevant: Mapping[object, set[object]]
    search: Search
    candidates: int


def _relevant(path: str, query: str, record: str) -> Mapping[object, set[object]]:
    relevant = collections.defaultdict(set)
    for each in relevance.read(path):
        relevant[each[query]].add(each[record])
    return relevant


def _scifact(db: vicinal.Database) -> _Case:
    corpus = relevance.read("text/scifact/corpus.parquet")
    bodies = [f"{each['title']} {each['text']}" for each in corpus]
    papers = db.create_collection(
        "papers",
        vectors={"v": 384},
        types={"id": "int64", _COLUMN: "string"},
        text={_COLUMN: "english"},
        properties={"embedding.v.model": "all-MiniLM-L6-v2"},
    )
    papers.upsert(
        {"id": [each["id"] for each in corpus], _COLUMN: bodies, "v": papers.embed(bodies)}
    )
    return _Case(
        "SciFact",
        relevance.read("text/scifact/queries.parquet"),
        _relevant("text/scifact/qrels.parquet", "query_id", "doc_id"),
        lambda query, rerank: papers.hybrid_search(query["text"], columns=[], rerank=rerank),
        candidates=20,
    )


def _abt_buy(db: vicinal.Database) -> _Case:
    rows = [
        {"id": each["id"], _COLUMN: each["name"], "v": each["embedding"]}
        for each in relevance.read("er/abt_buy/buy.parquet")
    ]
    products = db.create_collection("products", rows, vectors={"v": 384}, text={_COLUMN: "trigram"})
    return _Case(
        "Abt-Buy",
        relevance.read("er/abt_buy/abt.parquet"),
        _relevant("er/abt_buy/matches.parquet", "abt_id", "buy_id"),
        lambda query, rerank: products.hybrid_search(
            {_COLUMN: vicinal.Match(query["name"]), "v": query["embedding"]},
            columns=[],
            fusion="weighted",
            weights={_COLUMN: 3},
            rerank=rerank,
        ),
        candidates=10,
    )


def _row(case: _Case, rerank: vicinal.Rerank | None, node: processes.Node) -> list[str]:
    before = processes.cpu_seconds(node.process)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(case.search, case.queries, repeat(rerank)))
    millis = 1000 * (processes.cpu_seconds(node.process) - before) / len(results)
    rankings = [
        ([hit["id"] for hit in result], case.relevant[query["id"]])
        for query, result in zip(case.queries, results, strict=True)
    ]
    ndcg = statistics.mean(relevance.ndcg(found, wanted) for found, wanted in rankings)
    recall = statistics.mean(len(wanted & {*found[:1]}) / len(wanted) for found, wanted in rankings)
    candidates = str(case.candidates) if rerank else "none"
    return [case.name, candidates, f"{ndcg:.4f}", f"{recall:.4f}", f"{millis:,.0f} ms"]


def measure(node: processes.Node, model: str) -> list[list[str]]:
    """The rows under HEADS."""
    with vicinal.connect(f"grpc://127.0.0.1:{node.flight}", timeout=600) as db:
        return [
            _row(case, rerank, node)
            for case in (_abt_buy(db), _scifact(db))
            for rerank in (None, vicinal.Rerank(model, _COLUMN, candidates=case.candidates))
        ]
