"""MLlib's vectors in writes; the tests in Java have no MLlib."""

from pyspark.ml.linalg import Vectors

ROWS = [(1, Vectors.dense(1.0, 0.5, 0.0)), (2, Vectors.sparse(3, {2: 4.0}))]


def test_a_table_of_mllib_vectors_comes_back_as_it_went_in(spark):
    frame = spark.createDataFrame([(*row, row[1]) for row in ROWS], ["id", "features", "odds"])
    frame.write.option("vector.features.metric", "dot").saveAsTable("vec.learnt")
    spark.sql("INSERT INTO vec.learnt SELECT 3, array(1, 2, 3), NULL")

    table = spark.table("vec.learnt")
    assert table.dtypes == frame.dtypes
    added = (3, Vectors.dense(1, 2, 3), None)
    assert table.orderBy("id").collect() == [*frame.collect(), added]


def test_appends_mllib_vectors_to_arrays(spark):
    spark.sql("CREATE TABLE vec.arrays AS SELECT 0L AS id, array(1F, 1F, 1F) AS v")

    spark.createDataFrame(ROWS, ["id", "v"]).writeTo("vec.arrays").append()

    found = [row.v for row in spark.table("vec.arrays").orderBy("id").collect()]
    assert found == [[1, 1, 1], [1, 0.5, 0], [0, 0, 4]]


def test_a_sparse_field_takes_the_components_that_are_not_zero(spark):
    frame = spark.createDataFrame([(key, [1.0], each) for key, each in ROWS], ["id", "v", "words"])
    frame.where("id = 1").write.option("vector.words.sparse", True).saveAsTable("vec.counted")
    frame.where("id = 2").writeTo("vec.counted").append()

    found = [tuple(row.words) for row in spark.table("vec.counted").orderBy("id").collect()]
    assert found == [([0, 1], [1, 0.5]), ([2], [4])]
