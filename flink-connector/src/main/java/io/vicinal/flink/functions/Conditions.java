package io.vicinal.flink.functions;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.flink.api.dag.Transformation;

/**
 * Finds what decides which rows an operator emits, in its description as {@code EXPLAIN} shows it:
 * the condition of a filter or a join, or the call of a table function. The description does not
 * tell which columns come from a vector, since any type can be computed from one.
 */
final class Conditions {
  private static final Pattern CONDITION =
      Pattern.compile(
          "(?:where|[cC]onditions?|Filter|invocation)=\\[(.*?)(?:], \\w+=\\[|]\\)$|$)",
          Pattern.DOTALL);

  private Conditions() {}

  static Optional<String> of(Transformation<?> operator) {
    return CONDITION
        .matcher(String.valueOf(operator.getDescription()))
        .results()
        .map(condition -> condition.group(1))
        .findFirst();
  }
}
