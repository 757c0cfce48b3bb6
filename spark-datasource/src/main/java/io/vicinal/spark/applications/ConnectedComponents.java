package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.least;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.min;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.xxhash64;

import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/**
 * Connected components by randomised contraction: Bögeholz, Brand and Todor, "In-database connected
 * component analysis", ICDE 2020.
 *
 * <p>A round puts the vertices in a random order, and replaces each by the first among itself and
 * its neighbours. That keeps what is connected, and is expected to leave at most three quarters of
 * the vertices that have an edge: the rounds are logarithmic in the size of the graph, whatever its
 * diameter, and none has more edges than the one before. The order is a hash of vertex and round.
 */
final class ConnectedComponents {
  private ConnectedComponents() {}

  /**
   * The columns {@code id} and {@code component}, which is the same vertex for all of a component.
   *
   * @param vertices the column {@code id}
   * @param edges the columns {@code id} and {@code neighbor}, in either direction
   */
  static Dataset<Row> of(Dataset<Row> vertices, Dataset<Row> edges) {
    Dataset<Row> alone = vertices.select(col("id"), col("id").as("component"));
    return contracted(alone, edges.select("id", "neighbor"), 0);
  }

  /** A result of {@link #of} after more edges between its vertices, none within a component. */
  static Dataset<Row> merged(Dataset<Row> members, Dataset<Row> edges) {
    Dataset<Row> between =
        replaced(replaced(edges.select("id", "neighbor"), "id", members), "neighbor", members);
    return contracted(members, between.distinct(), 0);
  }

  /** The members, whose components are vertices of the edges, after this round and all others. */
  private static Dataset<Row> contracted(Dataset<Row> members, Dataset<Row> edges, int round) {
    Dataset<Row> remaining = Checkpoints.of(edges);
    if (remaining.isEmpty()) {
      return members;
    }
    Dataset<Row> leaders = Checkpoints.of(leaders(remaining, round));
    Dataset<Row> fewer =
        replaced(replaced(remaining, "id", leaders), "neighbor", leaders)
            .where(col("id").notEqual(col("neighbor")))
            .distinct();
    // On the way back, where the later rounds are joined while they are small.
    return replaced(members, "component", contracted(leaders, fewer, round + 1));
  }

  /** Each vertex as {@code id}, and what takes its place as {@code component}. */
  private static Dataset<Row> leaders(Dataset<Row> edges, int round) {
    Column first = least(place("id", round), place("neighbor", round));
    return edges
        .union(edges.select("neighbor", "id"))
        .groupBy("id")
        .agg(min(first).getField("vertex").as("component"));
  }

  private static Column place(String vertex, int round) {
    return struct(xxhash64(lit(round), col(vertex)).as("hash"), col(vertex).as("vertex"));
  }

  /** The rows with the vertices in a column replaced by their components, where they have one. */
  private static Dataset<Row> replaced(Dataset<Row> rows, String column, Dataset<Row> components) {
    return rows.join(components.toDF("old", "new"), col(column).equalTo(col("old")), "left")
        .withColumn(column, coalesce(col("new"), col(column)))
        .drop("old", "new");
  }
}
