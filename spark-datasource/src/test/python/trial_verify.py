"""The procedure verify reads a database through JDBC, with the Derby that PySpark brings.

The database is in the driver's memory, so test_releases.py runs this with a local master.
"""

from pathlib import Path

from pyspark.sql import SparkSession


def test_repairs_a_collection_from_a_jdbc_table(spark: SparkSession, tmp_path: Path) -> None:
    log = tmp_path / "derby.log"
    spark.sql(
        f"SELECT java_method('java.lang.System', 'setProperty', 'derby.stream.error.file', '{log}')"
    ).collect()
    url = "jdbc:derby:memory:shop;create=true"
    table = spark.sql("SELECT int(id) AS ID, id * 1.5 AS PRICE FROM range(1, 10)")
    table.write.jdbc(url, "products")
    spark.read.jdbc(url, "products").createOrReplaceTempView("products")
    spark.sql(
        "CREATE TABLE vec.of_jdbc TBLPROPERTIES ('vector.v.nullable' = 'true') AS"
        " SELECT id, IF(id = 5, 0, id * 1.5) AS price, array(1F, 2F) AS v FROM range(9)"
    )

    [found] = spark.sql(
        "SELECT * FROM vicinal_call('vec.system.verify', 'products', 'of_jdbc',"
        " map('repair', 'true'))"
    ).collect()

    assert (found.missing, found.extra, found.differing, found.repaired) == (1, 1, 1, 3)
    assert found.uncompared == "v"
    stored = spark.table("vec.of_jdbc")
    assert sorted(stored.select("id", "price").collect()) == sorted(table.collect())
    assert [row.id for row in stored.where("v IS NULL").collect()] == [9]
