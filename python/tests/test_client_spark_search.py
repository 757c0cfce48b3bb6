"""Without the jar, a k-NN join finds the neighbors that NumPy finds."""

import numpy as np
import pytest
import vicinal
from pyspark.errors import PySparkException
from vicinal.spark import search

RANDOM = np.random.default_rng(6)
TARGETS = RANDOM.normal(size=(80, 4)).astype(np.float32)
QUERIES = RANDOM.normal(size=(50, 4))


@pytest.fixture
def targets(db, name):
    columns = {
        "id": [f"t{each}" for each in range(80)],
        "Size": [each % 5 or None for each in range(80)],
        "a.b": TARGETS,
        "other": -TARGETS,
    }
    vectors = {"a.b": vicinal.Vector(4), "other": vicinal.Vector(4, metric="euclidean")}
    return db.create_collection(name, columns, vectors=vectors, shards=2)


def frame(spark, vectors):
    return spark.createDataFrame(list(enumerate(vectors)), "id INT, `q.v` ARRAY<DOUBLE>")


def test_a_left_join_has_the_true_neighbors_and_keeps_invalid_queries(jarless, node, targets):
    invalid = [None, [], [0.0] * 4, [1.0, None, 1.0, 1.0]]
    queries = frame(jarless, [*invalid, *QUERIES.tolist()]).repartition(2)
    options = {"k": 3, "exact": True, "within": 0.1, "filter": '"Size" IS NULL OR "Size" > 1'}

    joined = search(
        queries, targets.name, "q.v", "a.b", uri=node.uri, left_outer=True, prefix="t_", **options
    )

    lengths = np.outer(np.linalg.norm(QUERIES, axis=1), np.linalg.norm(TARGETS, axis=1))
    expected = {(query, None, None): None for query in range(len(invalid))}
    for query, distances in enumerate(1 - QUERIES @ TARGETS.T / lengths, len(invalid)):
        near = [each for each in np.argsort(distances) if each % 5 != 1 and distances[each] <= 0.1]
        found = {(query, f"t{each}", each % 5 or None): distances[each] for each in near[:3]}
        expected |= found or {(query, None, None): None}
    rows = joined.collect()
    assert (
        joined.schema.simpleString() == "struct<id:int,t_id:string,t_Size:bigint,_distance:float>"
    )
    assert len(rows) == len(expected)
    assert {row[:3]: row[3] for row in rows} == pytest.approx(expected, abs=1e-5)


@pytest.mark.slow
def test_returns_the_listed_columns_and_searches_by_zeros(jarless, node, targets):
    queries = frame(jarless, [None] * 40 + [[0.0] * 4])
    columns = {"query_columns": ["Q.V"], "columns": ["other"], "distance": "d"}

    [row] = search(queries, targets.name, "q.v", "other", uri=node.uri, k=1, **columns).collect()

    lengths = np.linalg.norm(TARGETS, axis=1)
    nearest = (-TARGETS[lengths.argmin()]).tolist()
    assert row.asDict() == {"q.v": [0.0] * 4, "other": nearest, "d": pytest.approx(lengths.min())}


@pytest.mark.slow
def test_the_queries_can_be_a_stream(jarless, node, targets, tmp_path):
    frame(jarless, TARGETS[:5].tolist()).write.parquet(str(tmp_path / "queries"))
    queries = jarless.readStream.schema("id INT, `q.v` ARRAY<DOUBLE>").parquet(
        f"{tmp_path}/queries"
    )
    joined = search(queries, targets.name, "q.v", "a.b", uri=node.uri, k=1, prefix="t_")

    writer = joined.writeStream.format("memory").queryName("found").trigger(availableNow=True)
    writer.start().awaitTermination()

    assert {row[:2] for row in jarless.table("found").collect()} == {(n, f"t{n}") for n in range(5)}


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"prefix": ""}, r"columns \['id'\] twice.*prefix="),
        ({"target_vector": None}, "pass target_vector="),
        ({"target_vector": "Size"}, "column 'Size'; expected one of"),
        ({"query_vector": "id"}, "column 'id' of type int; cast it"),
        ({"query_columns": ["absent"]}, "exactly one column 'absent'"),
        ({"filter": "absent = 1"}, "absent"),
        ({"k": 0}, r"\bk\b"),
    ],
)
def test_refuses_a_wrong_argument_before_any_task(arguments, message, jarless, node, targets):
    usual = {"query_vector": "q.v", "target_vector": "a.b", "prefix": "t_", "uri": node.uri}
    with pytest.raises(vicinal.InvalidInputError, match=message):
        search(frame(jarless, [[1.0] * 4]), targets.name, **usual | arguments)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("vector", "message"),
    [([1.0] * 3, "3 dimensions; the column 'a.b' has 4"), ([float("nan")] * 4, "NaN or infinity")],
)
def test_a_wrong_vector_fails_the_join(vector, message, jarless, node, targets):
    queries = frame(jarless, [[1.0] * 4, vector])
    joined = search(queries, targets.name, "q.v", "a.b", uri=node.uri, prefix="t_")
    with pytest.raises(PySparkException, match=message):
        joined.collect()


@pytest.mark.slow
def test_another_metric_fails_the_join(jarless, node, db, name):
    db.create_collection(name, TARGETS)
    joined = search(frame(jarless, [[1.0] * 4]), name, "q.v", uri=node.uri, prefix="t_")
    db.create_collection(name, TARGETS, metric="dot", if_exists="replace")

    with pytest.raises(PySparkException, match="with the metric cosine"):
        joined.collect()
