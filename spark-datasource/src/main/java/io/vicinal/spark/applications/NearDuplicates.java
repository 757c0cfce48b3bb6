package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count;
import static org.apache.spark.sql.functions.min;

import java.util.List;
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
 * <p>A row is linked to the rows within the distance, and a cluster is what links connect. So its
 * ends may be farther apart than the distance.
 *
 * <p>A join finds only k links of a row, and copies of the row may take them all. So each row that
 * found k searches again, among the other clusters. Every cluster that finds one merges, which
 * makes the number of joins logarithmic; it is one if no row has k duplicates.
 */
public final class NearDuplicates {
  /** Not "component", which the rows may have. */
  private static final String COMPONENT = "_duplicates_component";

  private final Points points;
  private final Neighborhood neighborhood;

  private NearDuplicates(Points points, Neighborhood neighborhood) {
    this.points = points;
    this.neighborhood = neighborhood;
  }

  /** Among these rows, with their columns of ids and of vectors. */
  public static NearDuplicates of(Dataset<?> rows, String id, String vector) {
    return of(rows, List.of(id), vector);
  }

  /** The same for a composite key. An id is then a struct of its columns. */
  public static NearDuplicates of(Dataset<?> rows, List<String> key, String vector) {
    return new NearDuplicates(Points.given(rows, key, vector, "id"), Neighborhood.DEFAULT);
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
    Points rows = points.settled().checked();
    WindowSpec component = Window.partitionBy("component");
    return components(rows, neighborhood.within(maxDistance))
        .select(
            col("id"),
            min("id").over(component).as("cluster"),
            count(col("id")).over(component).as("size"));
  }

  private static Dataset<Row> components(Points rows, Neighborhood near) {
    Dataset<Row> links = Checkpoints.of(rows.othersIn(rows, near));
    Dataset<Row> members = ConnectedComponents.of(Checkpoints.of(rows.ids()), links);
    Neighborhood elsewhere = near.where(col("t." + COMPONENT).notEqual(col("q." + COMPONENT)));
    while (true) {
      Dataset<Row> crowded =
          links.groupBy("id").count().where(col("count").geq(near.k())).select("id");
      if (crowded.isEmpty()) {
        return members;
      }
      members = Checkpoints.of(members);
      Points placed = rows.withValues(members, COMPONENT);
      links = Checkpoints.of(placed.only(crowded).neighborsIn(placed, elsewhere));
      members = ConnectedComponents.merged(members, links);
    }
  }
}
