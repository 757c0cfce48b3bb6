package io.vicinal.spark.applications;

import io.vicinal.api.Metric;
import io.vicinal.spark.KnnJoin;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Column;

/**
 * Which rows are the neighbours of a row, and how well they are looked for: the clauses of a {@link
 * KnnJoin} without its sides. They are checked when an application uses them. Immutable.
 */
public final class Neighborhood {
  static final Neighborhood DEFAULT = of(10);

  private final int k;
  private final UnaryOperator<KnnJoin> clauses;

  private Neighborhood(int k, UnaryOperator<KnnJoin> clauses) {
    this.k = k;
    this.clauses = clauses;
  }

  /** The k nearest, approximately, by the metric of the targets' vector field. */
  public static Neighborhood of(int k) {
    return new Neighborhood(k, join -> join.k(k));
  }

  /** As {@link KnnJoin#by}. */
  public Neighborhood by(Metric metric) {
    return and(join -> join.by(metric));
  }

  /** As {@link KnnJoin#where(Column)}; the row is {@code q}, and its neighbour {@code t}. */
  public Neighborhood where(Column condition) {
    return and(join -> join.where(condition));
  }

  /** As {@link #where(Column)}, in SQL. */
  public Neighborhood where(String condition) {
    return and(join -> join.where(condition));
  }

  /** As {@link KnnJoin#within}. */
  public Neighborhood within(double maxDistance) {
    return and(join -> join.within(maxDistance));
  }

  /** As {@link KnnJoin#ef}. */
  public Neighborhood ef(int ef) {
    return and(join -> join.ef(ef));
  }

  /** As {@link KnnJoin#recallTarget}. */
  public Neighborhood recallTarget(double recall) {
    return and(join -> join.recallTarget(recall));
  }

  /** As {@link KnnJoin#exact}. */
  public Neighborhood exact() {
    return and(KnnJoin::exact);
  }

  int k() {
    return k;
  }

  Neighborhood and(UnaryOperator<KnnJoin> clause) {
    return new Neighborhood(k, join -> clause.apply(clauses.apply(join)));
  }

  KnnJoin applyTo(KnnJoin join) {
    return clauses.apply(join);
  }
}
