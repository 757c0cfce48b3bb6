package io.vicinal.spark.join;

import io.vicinal.spark.interop.Seqs;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.Generate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import org.apache.spark.sql.catalyst.plans.logical.Union;

/**
 * Guesses the rows of an optimized plan. Spark's own guesses are bytes, and take a vector of any
 * dimension for one number.
 */
final class RowCounts {
  private RowCounts() {}

  /** The rows, rather too many than too few; empty where nothing is known. */
  static OptionalDouble of(LogicalPlan plan, int dimension) {
    DoubleStream most =
        plan.maxRows().isDefined()
            ? DoubleStream.of((Long) plan.maxRows().get())
            : DoubleStream.empty();
    return DoubleStream.concat(most, guess(plan, dimension).stream()).min();
  }

  private static OptionalDouble guess(LogicalPlan plan, int dimension) {
    if (plan.children().isEmpty()) {
      return ofLeaf(plan, dimension);
    }
    if (plan instanceof Union) {
      List<OptionalDouble> parts =
          Seqs.toList(plan.children()).stream().map(child -> of(child, dimension)).toList();
      return parts.stream().allMatch(OptionalDouble::isPresent)
          ? OptionalDouble.of(parts.stream().mapToDouble(OptionalDouble::getAsDouble).sum())
          : OptionalDouble.empty();
    }
    boolean grows = plan instanceof Generate || plan instanceof Expand;
    return plan.children().size() == 1 && !grows
        ? of(plan.children().head(), dimension)
        : OptionalDouble.empty();
  }

  private static OptionalDouble ofLeaf(LogicalPlan leaf, int dimension) {
    Statistics known = leaf.stats();
    if (known.rowCount().isDefined()) {
      return OptionalDouble.of(known.rowCount().get().doubleValue());
    }
    double bytes = known.sizeInBytes().doubleValue();
    return bytes < leaf.conf().defaultSizeInBytes()
        ? OptionalDouble.of(Math.ceil(bytes / Float.BYTES / dimension))
        : OptionalDouble.empty();
  }
}
