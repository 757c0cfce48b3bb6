package io.vicinal.spark.join;

import io.vicinal.spark.interop.Functions;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedHint;
import org.apache.spark.sql.catalyst.rules.Rule;

/** Gives the hint of a {@link JoinStrategy} to the k-NN joins below it that have none yet. */
public final class HintRule extends Rule<LogicalPlan> {
  /** The rule; it has no state. */
  public HintRule() {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Functions.<LogicalPlan, UnresolvedHint>partial(
            UnresolvedHint.class,
            hint ->
                JoinStrategy.ofHint(hint.name())
                    .map(strategy -> hinted(hint.child(), strategy))
                    .orElse(hint)));
  }

  /** By hand: Spark's walks of the analysis skip what has been analysed, as a data set has. */
  private static LogicalPlan hinted(LogicalPlan plan, JoinStrategy strategy) {
    LogicalPlan below = plan.mapChildren(Functions.of(child -> hinted(child, strategy)));
    return below instanceof NearestJoin join ? join.hinted(strategy) : below;
  }
}
