package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count;
import static org.apache.spark.sql.functions.min;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.expressions.WindowSpec;

/**
 * Clusters of rows that are nearly the same. Immutable.
 *
 * <pre>{@code
 * NearDuplicates.of(documents, "id", "embedding").clustersWithin(0.05).where("id = cluster");
 * }</pre>
 *
 * <p>A row is linked to those of its k nearest that are within the distance, and a cluster is what
 * links connect. So its ends may be farther apart than the distance, and two groups of more than k
 * rows each stay apart if their rows are nearer to their own than to the other's.
 */
public final class NearDuplicates {
  private final Points points;
  private final Neighborhood neighborhood;

  private NearDuplicates(Points points, Neighborhood neighborhood) {
    this.points = points;
    this.neighborhood = neighborhood;
  }

  /** Among these rows, with their columns of ids and of vectors. */
  public static NearDuplicates of(Dataset<?> rows, String id, String vector) {
    return new NearDuplicates(new Points(rows, id, vector), Neighborhood.DEFAULT);
  }

  /** With other neighbours than the ten nearest. */
  public NearDuplicates searching(Neighborhood other) {
    return new NearDuplicates(points, other);
  }

  /**
   * Runs the join and connects its pairs. The result has for each row its {@code id}, the least id
   * of its {@code cluster}, and the {@code size} of that, which is 1 if it has no duplicate.
   */
  public Dataset<Row> clustersWithin(double maxDistance) {
    Points rows = points.settled();
    Dataset<Row> links = rows.othersIn(rows, neighborhood.within(maxDistance));
    WindowSpec component = Window.partitionBy("component");
    return ConnectedComponents.of(Checkpoints.of(rows.ids()), links)
        .select(
            col("id"),
            min("id").over(component).as("cluster"),
            count(col("id")).over(component).as("size"));
  }
}
