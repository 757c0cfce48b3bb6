package io.vicinal.spark.join;

import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.NearestByJoin;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns {@code JOIN … NEAREST … BY} of two vectors into a {@link NearestJoin}. A join that ranks by
 * anything else is left alone.
 *
 * <p>It runs at the end of analysis, because Spark rewrites such joins into cross products before
 * any optimizer rule of ours is asked.
 */
public final class NearestByRule extends Rule<LogicalPlan> {
  private static final Logger logger = LoggerFactory.getLogger(NearestByRule.class);

  /** The rule; it has no state. */
  public NearestByRule() {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Functions.<LogicalPlan, NearestByJoin>partial(NearestByJoin.class, this::replaced));
  }

  private LogicalPlan replaced(NearestByJoin join) {
    if (!join.resolved() || join.isStreaming() || !NearestSettings.isEnabled(conf())) {
      return join;
    }
    Optional<RankingExpression> ranking = RankingExpression.of(join);
    if (ranking.isEmpty()) {
      logger.info(
          "{} runs as a cross product: it does not rank by the distance or the similarity of a"
              + " vector of each side",
          join.simpleString(25));
      return join;
    }
    NearestSpec spec = NearestSpec.NEAREST.by(ranking.get().metric()).withK(join.numResults());
    spec = join.approx() ? spec : spec.exact();
    spec = join.joinType().equals(LeftOuter$.MODULE$) ? spec.leftOuter() : spec;
    NearestJoin nearest =
        NearestJoin.of(
            join.left(),
            join.right(),
            List.of(new Comparison(ranking.get().query(), ranking.get().target())),
            Literal.TrueLiteral(),
            spec);
    return nearest.showing(nearest.columnsOfBothSides());
  }
}
