package io.vicinal.spark.functions;

import io.vicinal.api.Metric;
import io.vicinal.spark.interop.Spark40;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.ApplyFunctionExpression;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;

/**
 * A call of a {@link DistanceFunction} in a plan. Smaller is nearer, and the arguments may change
 * places.
 *
 * @param metric what it computes
 * @param left its first argument, of a {@link VectorType}
 * @param right its second
 */
public record DistanceCall(Metric metric, Expression left, Expression right) {
  /** The call that an analyzed or optimized expression is, if it is one. */
  public static Optional<DistanceCall> of(Expression expression) {
    if (expression instanceof StaticInvoke call) {
      return function(call)
          .map(function ->
              new DistanceCall(
                  function.metric(), call.arguments().apply(0), call.arguments().apply(1)));
    }
    if (expression instanceof ApplyFunctionExpression call
        && call.function() instanceof MllibCall<?> bound
        && bound.function() instanceof DistanceFunction function) {
      return Optional.of(
          new DistanceCall(function.metric(), call.children().apply(0), call.children().apply(1)));
    }
    return Optional.empty();
  }

  /** An expression in the form that Spark offers to a scan, if it is such a call; else as it is. */
  public static Expression labelled(Expression expression) {
    if (!(expression instanceof StaticInvoke call)) {
      return expression;
    }
    return function(call)
        .map(function -> new MllibCall<>(function, List.of(function.inputTypes())))
        .map(ofRows -> Spark40.pushable(call, ofRows))
        .orElse(call);
  }

  private static Optional<DistanceFunction> function(StaticInvoke call) {
    return DistanceFunction.all().stream()
        .filter(function -> function.getClass() == call.staticObject())
        .findFirst();
  }
}
