package io.vicinal.spark.join;

import io.vicinal.api.SearchMode;
import io.vicinal.api.VectorField;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.spark.ivf.IvfPlanner;
import java.util.OptionalDouble;

/**
 * The seconds of a processor that a k-NN join takes, roughly: enough to tell a scan that is ten
 * times cheaper from one that is ten times dearer. The constants are as large as those of {@code
 * bin/bench join}.
 *
 * @param queries rows of the query side, if anything is known of them
 * @param targets likewise
 * @param dimension of the vectors
 */
record JoinCosts(OptionalDouble queries, OptionalDouble targets, int dimension) {
  /** Of vectors that no table describes. */
  private static final int USUAL_DIMENSION = 256;

  /** What a side of unknown size is taken for: a plan that suits many rows does for a few. */
  private static final double MANY = 1e6;

  private static final double COMPARE_COMPONENT = 3e-11;
  private static final double READ_ROW = 2e-6;
  private static final double READ_COMPONENT = 2e-8;
  private static final double SHUFFLES = 0.2;
  private static final double WALK_GRAPH = 2e-5;
  private static final double WALK_COMPONENT = 2e-7;
  private static final double ANSWER_QUERY = 2e-5;

  /** A task that runs longer loses much when its executor is lost. */
  private static final double LONGEST_TASK = 120;

  /** With fewer queries a task spends more on reading targets than on comparing them. */
  private static final int FEW_QUERIES = 1024;

  /** Fewer targets are not worth a merge, nor are fewer for each query. */
  private static final int MANY_TARGETS = 100_000;

  private static final int TARGETS_OF_A_QUERY = 64;

  /** A compressed file may hold a vector in the bytes of so many floats. */
  private static final int LEAST_DIMENSION = 2;

  private static final int SAMPLED_PART_ROWS = 1 << 16;
  private static final int MOST_SAMPLED_WAVES = 32;

  /** Whether the sides may have enough rows for an IVF join, which counts them when it runs. */
  static boolean mayBeLarge(NearestJoin join) {
    return IvfPlanner.mayPay(
        RowCounts.of(join.queries(), LEAST_DIMENSION).orElse(MANY),
        RowCounts.of(join.targets(), LEAST_DIMENSION).orElse(MANY));
  }

  /** The partitions of a side of an IVF join: whole waves of so many tasks. */
  static int sampledParts(OptionalDouble rows, int tasks) {
    double waves = Math.ceil(rows.orElse(0) / tasks / SAMPLED_PART_ROWS);
    return tasks * (int) Math.max(1, Math.min(MOST_SAMPLED_WAVES, waves));
  }

  /** The costs of a join. */
  static JoinCosts of(NearestJoin join, IndexAccess access) {
    int dimension =
        access instanceof IndexAccess.Open open
            ? open.index()
                .schema()
                .findVectorField(open.field())
                .map(VectorField::dimension)
                .orElse(USUAL_DIMENSION)
            : USUAL_DIMENSION;
    return new JoinCosts(
        RowCounts.of(join.queries(), dimension),
        RowCounts.of(join.targets(), dimension),
        dimension);
  }

  /** The rows of the larger side, if both are known. */
  OptionalDouble largerSide() {
    return queries.isPresent() && targets.isPresent()
        ? OptionalDouble.of(Math.max(queries.getAsDouble(), targets.getAsDouble()))
        : OptionalDouble.empty();
  }

  /** Those of an IVF join of the estimated sides. */
  IvfCosts estimated() {
    return new IvfCosts(queries.orElse(MANY), targets.orElse(MANY), dimension);
  }

  /** Of reading the targets into Spark, and comparing all pairs there. */
  double scan() {
    return SHUFFLES + targets.orElse(MANY) * (READ_ROW + READ_COMPONENT * dimension) + allPairs();
  }

  /** Of searching an index, which compares all pairs itself where it must or that is cheaper. */
  double search(TargetIndex index, SearchMode mode) {
    double walks =
        queries.orElse(MANY) * index.graphs() * (WALK_GRAPH + WALK_COMPONENT * dimension);
    double found = mode == SearchMode.EXACT ? allPairs() : Math.min(walks, allPairs());
    return index.cost(found + queries.orElse(MANY) * ANSWER_QUERY);
  }

  private double allPairs() {
    return queries.orElse(MANY) * targets.orElse(MANY) * dimension * COMPARE_COMPONENT;
  }

  /** Whether a scan had better leave the targets where they are, and send the queries around. */
  boolean hasFewQueries(int tasks) {
    double few = queries.orElse(Double.POSITIVE_INFINITY);
    return few < (double) tasks * FEW_QUERIES
        && targets.orElse(MANY) >= Math.max(MANY_TARGETS, few * TARGETS_OF_A_QUERY);
  }

  /** The partitions of the queries of a scan that so many tasks run at a time: whole waves. */
  int scanParts(int tasks) {
    if (queries.isEmpty() || targets.isEmpty()) {
      return tasks;
    }
    double waves =
        Math.min(
            allPairs() / tasks / LONGEST_TASK, queries.getAsDouble() / tasks / FEW_QUERIES / 8);
    return tasks * (int) Math.max(1, Math.ceil(waves));
  }

  /** The partitions of the queries that go to each partition of the targets. */
  int travellingParts(int tasks) {
    return hasFewQueries(tasks) ? 1 : tasks;
  }

  /** For people who read a plan. */
  @Override
  public String toString() {
    return count(queries) + " queries and " + count(targets) + " targets";
  }

  private static String count(OptionalDouble rows) {
    return rows.isPresent() ? "about " + Math.round(rows.getAsDouble()) : "an unknown number of";
  }
}
