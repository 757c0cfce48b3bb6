package io.vicinal.spark.join;

import io.vicinal.api.Metric;
import io.vicinal.spark.functions.DistanceCall;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.VectorCosineSimilarity;
import org.apache.spark.sql.catalyst.expressions.VectorInnerProduct;
import org.apache.spark.sql.catalyst.expressions.VectorL2Distance;
import org.apache.spark.sql.catalyst.plans.NearestByDistance$;
import org.apache.spark.sql.catalyst.plans.logical.NearestByJoin;

/**
 * What a NEAREST BY join ranks by, if that is the order of a metric.
 *
 * @param metric the metric with the same order
 * @param query the vector of a query, over the left side
 * @param target the vector of a target, over the right side
 */
record RankingExpression(Metric metric, Expression query, Expression target) {
  /** The ranking of a join, if it is a vector function, Spark's or ours, of both sides. */
  static Optional<RankingExpression> of(NearestByJoin join) {
    Expression ranking = join.rankingExpression();
    if (!ranking.deterministic()) {
      return Optional.empty();
    }
    boolean byDistance = join.direction().equals(NearestByDistance$.MODULE$);
    return (byDistance ? distance(ranking) : similarity(ranking))
        .flatMap(call ->
            Stream.of(
                    new RankingExpression(call.metric(), call.left(), call.right()),
                    new RankingExpression(call.metric(), call.right(), call.left()))
                .filter(order -> order.fits(join))
                .findFirst());
  }

  private boolean fits(NearestByJoin join) {
    return query.references().subsetOf(join.left().outputSet())
        && target.references().subsetOf(join.right().outputSet());
  }

  private static Optional<DistanceCall> distance(Expression ranking) {
    return ranking instanceof VectorL2Distance call
        ? Optional.of(new DistanceCall(Metric.EUCLIDEAN, call.left(), call.right()))
        : DistanceCall.of(ranking);
  }

  /** The distance that falls where a similarity rises. */
  private static Optional<DistanceCall> similarity(Expression ranking) {
    if (ranking instanceof VectorCosineSimilarity call) {
      return Optional.of(new DistanceCall(Metric.COSINE, call.left(), call.right()));
    }
    return ranking instanceof VectorInnerProduct call
        ? Optional.of(new DistanceCall(Metric.DOT, call.left(), call.right()))
        : Optional.empty();
  }
}
