"""What the one jar does on the release of Spark that is installed: `bin/torture spark --pyspark`."""

import json
import urllib.request

import pytest

from releases import RELEASE, needs_nearest_by


@pytest.fixture
def table(spark):
    """Of 100 records on a line."""
    spark.sql("CREATE TABLE vec.line (id BIGINT, v ARRAY<FLOAT>, n INT) TBLPROPERTIES"
              " ('vector.v.dimension' = '2', 'vector.v.metric' = 'euclidean', 'shards' = '2')")
    try:
        spark.sql("INSERT INTO vec.line SELECT id, array(float(id), 0f), id % 2 FROM range(100)")
        yield "vec.line"
    finally:
        spark.sql("DROP TABLE vec.line")


def rows(spark, query):
    return sorted(spark.sql(query).collect())


def test_leaves_the_queries_of_others_alone(spark):
    assert rows(spark, "SELECT sum(a.id) FROM range(10) a JOIN range(5) b USING (id)") == [(10,)]


def test_lists_and_reads(spark, node, table):
    assert "line" in [row.tableName for row in rows(spark, "SHOW TABLES IN vec")]
    assert rows(spark, f"SELECT * FROM {table} WHERE id = 7") == [(7, [7.0, 0.0], 1)]
    assert rows(spark, f"SELECT count(*), max(id) FROM {table} WHERE n = 0") == [(50, 98)]
    assert spark.read.format("vicinal").options(uri=node, collection="line").load().count() == 100


@pytest.mark.skipif(RELEASE >= (4, 1), reason="this release has the type TIME")
def test_reads_a_time_as_nanoseconds(spark, supervised_node):
    def post(path, body):
        url = f"{supervised_node.rest}/v1/collections{path}"
        headers = {"Content-Type": "application/json"}
        urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers)).close()

    post("", {"name": "shops", "vectors": {"v": {"dimension": 1, "metric": "dot"}},
              "attributes": {"opens": "time"}})
    post("/shops/records",
         {"records": [{"id": 1, "vectors": {"v": [1]}, "attributes": {"opens": "00:00:02"}}]})

    assert rows(spark, "SELECT opens FROM vec.shops") == [(2_000_000_000,)]


def test_says_that_the_rest_port_is_the_wrong_one(spark, supervised_node):
    uri = supervised_node.rest.replace("http", "grpc")
    with pytest.raises(Exception, match="this is not the Flight port"):
        spark.read.format("vicinal").options(uri=uri, collection="line").load()


def test_loads_segments_and_keeps_dead_letters(spark, table, tmp_path):
    (spark.range(25000).selectExpr("id", "if(id = 3, NULL, array(float(id), 0f)) AS v", "2 AS n")
     .writeTo(table).options(onError="deadletter", deadLetterPath=str(tmp_path)).append())

    assert rows(spark, f"SELECT n, count(*) FROM {table} GROUP BY n") == [(1, 1), (2, 24999)]
    assert spark.read.json(str(tmp_path)).first().key == "3"


def test_changes_records_and_keeps_snapshots(spark, table):
    spark.sql("CALL vec.system.create_snapshot('line', 'before')" if RELEASE >= (4, 0) else
              "SELECT * FROM vicinal_call('vec.system.create_snapshot', 'line', 'before')")
    spark.sql(f"DELETE FROM {table} WHERE id > 1")
    spark.sql(f"UPDATE {table} SET n = 7 WHERE id = 0")
    spark.sql(f"MERGE INTO {table} t USING (SELECT 1 AS id) s ON t.id = s.id"
              " WHEN MATCHED THEN UPDATE SET n = 8")

    assert rows(spark, f"SELECT id, n FROM {table}") == [(0, 7), (1, 8)]
    assert rows(spark, f"SELECT count(*) FROM {table} VERSION AS OF 'before'") == [(100,)]


def test_writes_a_stream(spark, table, tmp_path):
    spark.table(table).selectExpr("id + 100 AS id", "v", "n").write.parquet(str(tmp_path / "in"))

    (spark.readStream.schema(spark.table(table).schema).parquet(str(tmp_path / "in"))
     .writeStream.option("checkpointLocation", str(tmp_path / "checkpoint"))
     .trigger(availableNow=True).toTable(table).awaitTermination())

    assert spark.table(table).count() == 200


def test_reads_a_stream_of_changes(spark, table, tmp_path):
    (spark.readStream.table(f"{table}.changes").writeStream.format("memory").queryName("followed")
     .option("checkpointLocation", str(tmp_path)).trigger(availableNow=True).start()
     .awaitTermination())

    assert rows(spark, "SELECT _change_type, count(*) FROM followed GROUP BY 1") == [("insert", 100)]


def test_writes_and_reads_a_directory(spark, table, tmp_path):
    path = str(tmp_path / "segments")

    spark.table(table).where("id > 0").write.format("vicinal").option("vector.v.dimension", 2).save(path)
    spark.table(table).where("id > 90").write.format("vicinal").mode("append").save(path)

    assert spark.read.format("vicinal").load(path).where("n = 1").count() == 50
    spark.sql(f"CREATE OR REPLACE TABLE {table} AS SELECT * FROM {table} WHERE id = 1")
    assert rows(spark, f"SELECT * FROM vicinal_call('vec.system.load', 'line', '{path}')") == [(99,)]


def test_has_functions_and_metadata_tables(spark, table):
    assert rows(spark, f"SELECT vec.l2_distance(v, array(0f, 4f)) FROM {table} WHERE id = 3") == [(5,)]
    assert spark.table(f"{table}.shards").count() == 2


def test_searches_in_order_of_a_distance(spark, table):
    assert rows(spark, f"SELECT id FROM {table}"
                       " ORDER BY vec.l2_distance(v, array(41.9f, 0f)) LIMIT 2") == [(41,), (42,)]
    assert rows(spark, f"SELECT id FROM vector_search('{table}', array(41.9f, 0f), 2)") == [
        (41,), (42,)]


@pytest.mark.parametrize("strategy", ["probe", "scan", "partitioned scan"])
def test_joins_laterally(spark, table, strategy):
    query = (f"SELECT /*+ KNN_{strategy.replace(' ', '_')} */ q.id, t.id FROM range(1, 3) q,"
             f" LATERAL vector_search('{table}', array(q.id * 10.1f, 0f), 1, filter => 'n = 1') t")

    assert f"strategy: {strategy}" in spark.sql(f"EXPLAIN {query}").first().plan
    assert rows(spark, query) == [(1, 11), (2, 21)]


def test_joins_by_the_python_module(spark, table, vicinal_spark):
    line = spark.table(table)
    joined = vicinal_spark.knn_join(line.where("id = 7"), line, "v", k=2, where="t.n <> q.n")

    assert sorted(joined.select("t.id").collect()) == [(6,), (8,)]


def test_joins_data_frames_by_lists_in_several_shards(spark, vicinal_spark):
    session = spark.newSession()
    session.conf.set("spark.vicinal.nearestBy.broadcastMegabytes", "1")
    line = session.range(1500).selectExpr("id", "array_repeat(float(id), 200) AS v")
    joined = vicinal_spark.knn_join(line, line, "v", metric="euclidean", where="t.id > q.id")
    pairs = joined.hint("knn_ivf").select("q.id", "t.id")

    assert sorted(pairs.collect()) == [(i, i + 1) for i in range(1499)]
    assert "of 2 shards" in pairs._jdf.queryExecution().executedPlan().toString()


@needs_nearest_by
@pytest.mark.parametrize("kind", ["APPROX", "EXACT"])
def test_joins_by_nearest(spark, table, kind):
    query = (f"SELECT t.id FROM (SELECT array(41.9f, 0f) AS q) JOIN {table} t"
             f" {kind} NEAREST 2 BY DISTANCE vector_l2_distance(q, t.v)")

    assert "VicinalNearestJoin" in spark.sql(f"EXPLAIN {query}").first().plan
    assert rows(spark, query) == [(41,), (42,)]
