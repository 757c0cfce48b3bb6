package io.vicinal.spark;

import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** A table of three shards whose records have a short vector and a number {@code n}. */
record NumberedRows(SparkFixture spark, String collection) {
  static NumberedRows create(SparkFixture spark, String collection) {
    spark.sql(
        "CREATE TABLE vec."
            + collection
            + " (id BIGINT, v ARRAY<FLOAT>, n BIGINT) TBLPROPERTIES ('vector.v.dimension' = '2',"
            + " 'vector.v.metric' = 'euclidean', 'vector.v.hnsw.ef-construction' = '16',"
            + " 'shards' = '3')");
    return new NumberedRows(spark, collection);
  }

  /** Rows for it in two partitions, with an expression of the id for n. */
  Dataset<Row> rows(long from, long to, String n) {
    return spark
        .session()
        .range(from, to, 1, 2)
        .selectExpr("id", "array(float(id), 1f) AS v", "bigint(" + n + ") AS n");
  }

  void append(Dataset<Row> rows) {
    rows.write().mode("append").saveAsTable(toString());
  }

  /** How many records have each n, as in {@code [[1,10], [2,5]]}. */
  String census() {
    return census(toString());
  }

  String census(String table) {
    return spark.rows("SELECT n, count(*) FROM " + table + " GROUP BY n ORDER BY n").toString();
  }

  /** Every id with its n. */
  String content() {
    List<Row> rows = spark.rows("SELECT id, n FROM " + this + " ORDER BY id");
    return rows.toString();
  }

  /** Its name in SQL. */
  @Override
  public String toString() {
    return "vec." + collection;
  }
}
