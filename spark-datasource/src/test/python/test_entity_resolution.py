"""Joins of real tables of products and of papers, against their exact neighbours and their true matches."""

import json
import os

import pandas
import pytest

from processes import ROOT

DATA = ROOT.parent / "shared" / "data" / "er"
JOIN = """
    SELECT {hint} q.id AS query, t.id AS target, 1 - vector_cosine_similarity(q.embedding, t.embedding) AS distance
    FROM {queries} q JOIN {targets} t {mode} NEAREST 10 BY SIMILARITY vector_cosine_similarity(q.embedding, t.embedding)"""
# Of sums of 384 products in float32.
ROUNDING = 1e-5


@pytest.mark.slow
@pytest.mark.skipif(not DATA.is_dir() and "CI" not in os.environ, reason=f"the data sets are not in {DATA}")
@pytest.mark.parametrize("left, right", [("abt", "buy"), ("dblp", "acm")])
def test_joins_find_the_true_neighbours_and_matches(spark, capsys, left, right):
    folder = DATA / f"{left}_{right}"
    queries, targets = (f"parquet.`{folder / name}.parquet`" for name in (left, right))
    spark.sql(f"CREATE TABLE vec.er_{right} TBLPROPERTIES ('vector.embedding.dimension' = '384') "
              f"AS SELECT id, embedding FROM {targets}")
    truth = pandas.read_parquet(folder / f"knn10_{left}_to_{right}.parquet").sort_values([f"{left}_id", "rank"])
    matches = set(pandas.read_parquet(folder / "matches.parquet").itertuples(index=False, name=None))
    blocking = json.loads((folder / "minilm_exact_knn_recall.json").read_text())["recall_1_to_2"]["10"]

    exact = spark.sql(JOIN.format(hint="", queries=queries, targets=targets, mode="EXACT")).toPandas()
    approximate = spark.sql(
        JOIN.format(hint="/*+ KNN_PROBE */", queries=queries, targets=f"vec.er_{right}", mode="APPROX")).toPandas()

    assert exact.sort_values(["query", "distance"]).distance.tolist() == pytest.approx(
        truth.cosine_distance.tolist(), abs=ROUNDING)
    farthest = truth.groupby(f"{left}_id").cosine_distance.max()
    recall = (approximate.distance <= approximate["query"].map(farthest) + ROUNDING).sum() / len(truth)
    matched = len(matches & set(zip(approximate["query"], approximate.target))) / len(matches)
    with capsys.disabled():
        print(f"\n{left} to {right}: recall {recall:.4f}; blocking recall {matched:.4f}, of exact neighbours {blocking}")
    assert recall >= 0.99
    assert matched == pytest.approx(blocking, abs=0.005)


FIRST_MATCHES = {
    "vectors": "vector_search('{table}', q.embedding, 1)",
    "trigrams": "keyword_search('{table}', q.{column}, 1)",
    "rrf": "hybrid_search('{table}', q.{column}, q.embedding, 1)",
    "weighted": "hybrid_search('{table}', q.{column}, q.embedding, 1, fusion => 'weighted')",
    "weighted 3:1": "hybrid_search('{table}', q.{column}, q.embedding, 1, fusion => 'weighted', text_weight => 3)",
}


@pytest.mark.slow
@pytest.mark.skipif(not DATA.is_dir() and "CI" not in os.environ, reason=f"the data sets are not in {DATA}")
@pytest.mark.parametrize("left, right, column, least", [("abt", "buy", "name", 0.80), ("dblp", "acm", "title", 0.97)])
def test_a_hybrid_join_finds_most_matches_first(spark, capsys, left, right, column, least):
    """The figures of docs/spark/joins.md."""
    folder = DATA / f"{left}_{right}"
    table = f"vec.worded_{right}"
    spark.sql(f"CREATE TABLE {table} TBLPROPERTIES ('text.{column}.analyzer' = 'trigram') "
              f"AS SELECT id, {column}, embedding FROM parquet.`{folder / right}.parquet`")
    matches = set(pandas.read_parquet(folder / "matches.parquet").itertuples(index=False, name=None))

    recall = {}
    for name, call in FIRST_MATCHES.items():
        first = spark.sql(f"SELECT q.id, t.id FROM parquet.`{folder / left}.parquet` q, "
                          f"LATERAL {call.format(table=table, column=column)} t")
        recall[name] = len(matches & set(map(tuple, first.collect()))) / len(matches)

    with capsys.disabled():
        print(f"\n{left} to {right}, recall@1:", ", ".join(f"{name} {value:.3f}" for name, value in recall.items()))
    assert recall["weighted 3:1"] >= least
