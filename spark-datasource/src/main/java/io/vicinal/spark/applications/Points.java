package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.raise_error;

import io.vicinal.spark.KnnJoin;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** Rows, with the names of their columns of ids and of vectors. */
record Points(Dataset<?> rows, String id, String vector) {
  /** Not "distance", which the rows may have. */
  private static final String DISTANCE = "_neighbor_distance";

  /** Other rows with the same columns. */
  Points withRows(Dataset<?> others) {
    return new Points(others, id, vector);
  }

  /** Rows that are the same each time they are read, which those with generated ids are not. */
  Points settled() {
    boolean repeatable = rows.queryExecution().analyzed().deterministic();
    return repeatable ? this : withRows(Checkpoints.of(rows.toDF()));
  }

  /** The one column {@code id}. */
  Dataset<Row> ids() {
    return rows.select(checkedId(col(id)).as("id"));
  }

  /** A column that has ids of these rows, and fails the job at a null. */
  Column checkedId(Column ids) {
    return coalesce(
        ids, raise_error(lit("column '" + id + "' has a null; expected an id in each row")));
  }

  /** The columns {@code id}, {@code neighbor} and {@code distance}. */
  Dataset<Row> neighborsIn(Points targets, Neighborhood neighborhood) {
    KnnJoin sides = KnnJoin.of(rows.as("q"), vector).with(targets.rows.as("t"), targets.vector);
    return neighborhood
        .applyTo(sides)
        .withDistance(DISTANCE)
        .join()
        .select(
            checkedId(col("q." + id)).as("id"),
            col("t." + targets.id).as("neighbor"),
            col(DISTANCE).as("distance"));
  }

  /** As {@link #neighborsIn} rows of the same table, of which none is its own neighbour. */
  Dataset<Row> othersIn(Points targets, Neighborhood neighborhood) {
    Column isOther = col("t." + targets.id).notEqual(col("q." + id));
    return neighborsIn(targets, neighborhood.where(isOther));
  }
}
