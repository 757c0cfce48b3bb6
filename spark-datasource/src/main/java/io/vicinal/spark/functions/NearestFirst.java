package io.vicinal.spark.functions;

import io.vicinal.api.Metric;
import java.util.Arrays;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.expressions.UserDefinedScalarFunc;

/** Recognises the orders, as a scan is offered them, that a search finds neighbours in. */
public final class NearestFirst {
  private NearestFirst() {}

  /**
   * The metric by which an order has the nearest first, if there is one. The two vectors are the
   * first children of its expression.
   */
  public static Optional<Metric> metric(SortOrder order) {
    if (!(order.expression() instanceof UserDefinedScalarFunc call)) {
      return Optional.empty();
    }
    return ofDistance(call.canonicalName(), order.direction())
        .or(() -> ofRanking(call.canonicalName(), order.direction()));
  }

  private static Optional<Metric> ofDistance(String function, SortDirection direction) {
    return DistanceFunction.all().stream()
        .filter(each -> each.canonicalName().equals(function))
        .filter(each -> direction == SortDirection.ASCENDING)
        .map(DistanceFunction::metric)
        .findFirst();
  }

  private static Optional<Metric> ofRanking(String function, SortDirection direction) {
    return Arrays.stream(SparkRanking.values())
        .filter(each -> each.canonicalName().equals(function))
        .filter(each -> direction == each.nearestFirst())
        .map(SparkRanking::metric)
        .findFirst();
  }
}
