"""What users of PySpark do: with the packaged jar alone, against a real node."""

import math
import random

import pandas
import pytest
from pyspark.ml.functions import vector_to_array
from pyspark.ml.linalg import Vectors
from pyspark.sql import functions as F

from releases import RELEASE, needs_nearest_by

SEED = 20260117
DIMENSION = 16


@pytest.fixture(scope="module")
def points(spark):
    """A table of 500 random points, and the same points here."""
    print(f"seed {SEED}")
    generator = random.Random(SEED)
    rows = [(number, [generator.gauss(0, 1) for _ in range(DIMENSION)],
             "even" if number % 2 == 0 else "odd") for number in range(500)]
    spark.sql(
        "CREATE TABLE vec.default.points (id BIGINT NOT NULL, v ARRAY<FLOAT> NOT NULL, kind STRING)"
        f" TBLPROPERTIES ('vector.v.dimension' = '{DIMENSION}', 'vector.v.metric' = 'euclidean',"
        " 'shards' = '2')")
    frame = spark.createDataFrame(rows, "id bigint, v array<float>, kind string")
    frame.writeTo("vec.default.points").append()
    yield rows
    spark.sql("DROP TABLE vec.default.points")


def nearest(rows, query, k):
    return [row[0] for row in sorted(rows, key=lambda row: math.dist(row[1], query))[:k]]


def test_reads_what_was_written(spark, points):
    table = spark.table("vec.default.points")
    assert table.count() == 500
    assert table.rdd.getNumPartitions() == 2
    row = table.where("id = 17").collect()[0]
    assert row.kind == "odd"
    assert row.v == pytest.approx(points[17][1], rel=1e-6)


def test_reads_without_a_catalog_into_pandas(spark, node, points):
    frame = (spark.read.format("vicinal").option("uri", node).option("collection", "points").load()
             .where("kind = 'even'").select("id").toPandas())
    assert isinstance(frame, pandas.DataFrame)
    assert sorted(frame["id"]) == list(range(0, 500, 2))


@needs_nearest_by
def test_joins_with_the_nearest_in_sql(spark, points):
    queries = points[:20]
    (spark.createDataFrame(queries, "id bigint, v array<float>, kind string")
     .createOrReplaceTempView("queries"))
    joined = spark.sql(
        "SELECT q.id AS query, t.id AS neighbor"
        " FROM queries q JOIN (SELECT * FROM vec.default.points WHERE kind = 'odd') t"
        " EXACT NEAREST 3 BY DISTANCE vector_l2_distance(q.v, t.v)")
    assert "VicinalNearestJoin" in plan(joined)
    found = {}
    for row in joined.collect():
        found.setdefault(row.query, []).append(row.neighbor)
    odd = [row for row in points if row[2] == "odd"]
    assert found == {row[0]: nearest(odd, row[1], 3) for row in queries}


@needs_nearest_by
def test_joins_with_the_nearest_of_data_frames(spark, points):
    queries = spark.createDataFrame([(1, points[7][1])], "n int, q array<float>")
    target = spark.table("vec.default.points")
    joined = queries.nearestByJoin(
        target, F.expr("vector_l2_distance(q, v)"), 5, "approx", "distance")
    assert "VicinalNearestJoin" in plan(joined)
    rows = joined.collect()
    assert rows[0].id == 7
    assert len({row.id for row in rows} & set(nearest(points, points[7][1], 5))) >= 4


def test_joins_by_the_module_in_the_jar(spark, points, vicinal_spark):
    table = spark.table("vec.default.points")
    joined = vicinal_spark.knn_join(
        table.where("id = 7"), table, "v", k=3, metric="euclidean", exact=True, distance="far",
        where=(F.col("t.kind") == F.col("q.kind")) & (F.col("t.id") != F.col("q.id")))
    found = joined.select("t.id", "far").collect()
    others = [row for row in points if row[2] == "odd" and row[0] != 7]
    assert [row.id for row in found] == nearest(others, points[7][1], 3)

    scores = vicinal_spark.outlier_scores(table, "v", score="kth_distance", k=3, exact=True,
                                          where="t.kind = q.kind")
    assert scores.where("id = 7").first().score == pytest.approx(found[-1].far, rel=1e-5)
    with pytest.raises(ValueError, match="metric is 'l3'; expected one of cosine, "):
        vicinal_spark.knn_join(table, table, "v", metric="l3")


@pytest.mark.slow
def test_takes_the_keywords_of_groups_and_of_an_audit(spark, points, vicinal_spark):
    table = spark.table("vec.default.points")
    own = table.where("id = 7")
    joined = vicinal_spark.knn_join(own, table, "v", per_group="kind", left_outer=True, within=0.01,
                                    recall_target=0.99)
    assert {row.id for row in joined.select("t.id").collect()} == {7, None}

    (audit,) = vicinal_spark.audit_recall(table, "v", ef=500, queries=own).collect()
    assert (audit.ef, audit.recall, audit.queries) == (500, 1.0, 1)
    with pytest.raises(TypeError, match="every is 60; expected a text with a unit"):
        vicinal_spark.knn_graph(spark, "vec.points", "v", graph="vec.g", checkpoint="c", every=60)


def test_applications_take_a_composite_key(spark, vicinal_spark):
    rows = spark.createDataFrame([("a", 1, [0.0]), ("a", 2, [0.0]), ("b", 1, [9.0])],
                                 "shop string, n int, v array<double>").coalesce(1)
    key, search = ["shop", "n"], {"metric": "l2", "k": 1}

    clusters = vicinal_spark.near_duplicates(rows, "v", within=1, id=key, **search)
    assert sorted(clusters.collect()) == [
        (("a", 1), ("a", 1), 2), (("a", 2), ("a", 1), 2), (("b", 1), ("b", 1), 1)]
    scores = vicinal_spark.outlier_scores(rows, "v", id=tuple(key), **search)
    assert sorted(scores.collect()) == [(("a", 1), 0), (("a", 2), 0), (("b", 1), 9)]
    matches = vicinal_spark.match_entities(rows.where("shop = 'b'"), rows, "v", left_id="n",
                                           right_id=key, keep="mutual_best", **search)
    assert matches.collect() == [(1, ("b", 1), 0)]


def test_matches_entities_by_the_scores_of_a_reranker(spark, vicinal_spark, tmp_path):
    import length_reranker

    left = spark.sql("SELECT 7 AS id, 'a whale' AS title, array(1F, 0F) AS v")
    right = spark.sql("SELECT * FROM VALUES (1, 'ox', array(1F, 0F)), (2, 'storms', array(0F, 1F)) AS t(id, name, v)")

    with length_reranker.serving(tmp_path) as model:
        matches = vicinal_spark.match_entities(left, right, "v", metric="l2", k=2, keep="one_to_one",
                                               rerank=model, rerank_texts=("title", "name"))
        assert matches.collect() == [(7, 2, -9)]
    with pytest.raises(ValueError, match="expected rerank_texts or left_text"):
        vicinal_spark.match_entities(left, right, "v", rerank=model)


def test_names_the_keywords_that_a_function_has(vicinal_spark):
    with pytest.raises(TypeError, match=r"match_entities\(\) has no keyword 'id'.* left_id, right_id"):
        vicinal_spark.match_entities(None, None, "v", id="key")


def test_joins_dense_and_sparse_vectors_of_mllib(spark, vicinal_spark):
    rows = spark.createDataFrame(
        [(1, Vectors.dense(0, 3, 0)), (2, Vectors.sparse(3, {1: 3, 2: 1})),
         (3, Vectors.sparse(3, {0: 4})), (4, None)], ["id", "v"])
    rows.where("id < 4").writeTo("vec.mllib").tableProperty("vector.v.metric", "euclidean").create()
    table = spark.table("vec.mllib")
    doubles = rows.where("id < 4").withColumn("v", vector_to_array("v"))

    for queries, targets in [(rows, rows), (rows, doubles), (doubles, table), (rows, table)]:
        joined = vicinal_spark.knn_join(queries, targets, "v", metric="euclidean", distance="far",
                                        where="t.id <> q.id").hint("knn_probe")
        assert ("strategy: probe" in plan(joined)) == (targets is table)
        assert sorted(joined.select("q.id", "t.id", "far").collect()) == [
            (1, 2, 1.0), (2, 1, 1.0), (3, 1, 5.0)]

    query = spark.createDataFrame([(Vectors.sparse(3, {0: 3}),)], ["q"])
    floats = [vector_to_array(name, "float32") for name in ("q", "v")]
    converted = vicinal_spark.knn_join(query, table.select(floats[1].alias("f")), "q", "f")
    assert converted.first().f == [4.0, 0.0, 0.0]
    distances = [F.expr("vec.l2_distance(q, v)"), F.call_function("vector_l2_distance", *floats)]
    for distance in distances if RELEASE >= (4, 2) else []:
        joined = query.nearestByJoin(table, distance, 1, "approx", "distance").hint("knn_probe")
        assert "strategy: probe" in plan(joined)
        assert joined.select("id", distance).collect() == [(3, 1.0)]
    first = table.orderBy(F.expr("vec.l2_distance(v, array(3, 0, 0))")).limit(1)
    assert "exact search" in plan(first)
    assert first.first().id == 3


def test_joins_by_keywords_alone_and_with_vectors(spark, vicinal_spark, tmp_path):
    rows = spark.sql("SELECT * FROM VALUES (1, 'whales', array(1F, 0F)), (2, 'storms', array(0F, 1F)) AS t(id, name, v)")
    rows.write.format("vicinal").option("text.name.analyzer", "english").save(str(tmp_path))
    targets = spark.read.format("vicinal").load(str(tmp_path))
    queries = spark.sql("SELECT 7 AS id, 'a whale' AS title, array(0F, 1F) AS v")

    def best(*vector, **keywords):
        return vicinal_spark.match_entities(queries, targets, *vector, left_text="title", right_text="name", k=1,
                                            **keywords).first().right_id

    assert best(operator="all") == 1
    assert best("v", fusion="weighted", vector_weight=2, candidates=5) == 2
    typed = spark.sql("SELECT 'strom' AS title UNION ALL SELECT 'wh'")
    found = vicinal_spark.knn_join(typed, targets, query_text="title", target_text="name", prefix=True, fuzzy=True)
    assert sorted(map(tuple, found.select("title", "name").collect())) == [("strom", "storms"), ("wh", "whales")]
    joined = vicinal_spark.knn_join(queries, targets, "v", query_text="title", target_text="name", rrf_constant=1)
    assert tuple(joined.select("t.id", "_distance").first()) == (1, pytest.approx(-1 / 2 - 1 / 3))
    with pytest.raises(ValueError, match="fusion without a text of the queries"):
        vicinal_spark.knn_join(queries, targets, "v", fusion="weighted")


def test_names_the_record_that_cannot_be_written(spark, points):
    frame = spark.createDataFrame([(900, [1.0, 2.0], "odd")], "id bigint, v array<float>, kind string")
    with pytest.raises(Exception, match="record 900, vector field 'v': dimension 2; expected 16"):
        frame.writeTo("vec.default.points").append()


def plan(frame):
    return frame._jdf.queryExecution().toString()


def test_a_directory_is_written_and_read_by_the_jar_alone(spark, tmp_path):
    rows = spark.range(50).selectExpr("id", "array(float(id), 1f) AS v")
    rows.write.format("vicinal").option("vector.v.dimension", 2).save(str(tmp_path))

    found = spark.read.format("vicinal").load(str(tmp_path)).where("id = 7").collect()

    assert [tuple(row) for row in found] == [(7, [7.0, 1.0])]
