package io.vicinal.spark.applications;

import static org.apache.spark.sql.functions.avg;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.greatest;
import static org.apache.spark.sql.functions.max;

import io.vicinal.spark.KnnJoin;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/**
 * How far each row is from the others. Immutable.
 *
 * <pre>{@code
 * OutlierScores.of(readings, "id", "embedding").localOutlierFactor().orderBy(desc("score"));
 * }</pre>
 *
 * <p>Results have for each row its {@code id} and a {@code score} of type {@code DOUBLE}, which is
 * greater for a stranger row, and null for one without neighbours. So a {@linkplain
 * Neighborhood#within greatest distance} is of no use here: it takes the score from the strangest.
 */
public final class OutlierScores {
  /** Keeps the density of more than k equal rows finite. */
  private static final double LEAST_REACH = 1e-10;

  private final Points points;
  private final Neighborhood neighborhood;

  private OutlierScores(Points points, Neighborhood neighborhood) {
    this.points = points;
    this.neighborhood = neighborhood;
  }

  /** Of these rows, with their columns of ids and of vectors. */
  public static OutlierScores of(Dataset<?> rows, String id, String vector) {
    return of(rows, List.of(id), vector);
  }

  /** The same for a composite key. An id is then a struct of its columns. */
  public static OutlierScores of(Dataset<?> rows, List<String> key, String vector) {
    return new OutlierScores(Points.given(rows, key, vector, "id"), Neighborhood.DEFAULT);
  }

  /** With other neighbours than the ten nearest. */
  public OutlierScores searching(Neighborhood other) {
    return new OutlierScores(points, other);
  }

  /** The mean distance of the neighbours. */
  public Dataset<Row> meanDistance() {
    return forEachRow(pairs(), avg("distance"), "score");
  }

  /** The distance of the farthest neighbour. */
  public Dataset<Row> kthDistance() {
    return forEachRow(pairs(), max("distance"), "score");
  }

  /**
   * Runs the join, and tells how much denser the rows lie around the neighbours of a row than
   * around itself: about 1 inside of a cluster, however dense that is. It means nothing under the
   * metric dot, whose distances may be negative, and is null if no neighbour has neighbours.
   *
   * <p>Breunig, Kriegel, Ng and Sander, "LOF: identifying density-based local outliers", SIGMOD
   * 2000; with k neighbours also where more are equally far.
   */
  public Dataset<Row> localOutlierFactor() {
    Dataset<Row> pairs = Checkpoints.of(pairs());
    Dataset<Row> radii = forEachRow(pairs, max("distance"), "radius");
    Column meanReach = avg(greatest("distance", "radius")).plus(LEAST_REACH);
    Dataset<Row> reaches = forEachRow(withThatOfNeighbor(pairs, radii), meanReach, "reach");
    Dataset<Row> both =
        withThatOfNeighbor(pairs, reaches).join(reaches.toDF("id", "own_reach"), "id");
    return forEachRow(both, avg(col("own_reach").divide(col("reach"))), "score");
  }

  private Dataset<Row> pairs() {
    Points rows = points.settled().checked();
    return rows.othersIn(rows, neighborhood.and(KnnJoin::leftOuter));
  }

  private static Dataset<Row> forEachRow(Dataset<Row> pairs, Column aggregate, String name) {
    return pairs.groupBy("id").agg(aggregate.cast("double").as(name));
  }

  private static Dataset<Row> withThatOfNeighbor(Dataset<Row> pairs, Dataset<Row> values) {
    return pairs.join(values.withColumnRenamed("id", "neighbor"), "neighbor", "left");
  }
}
