package io.vicinal.flink.functions;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.table.types.DataTypeQueryable;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;

/** Reads the condition of a filter or a join from its description, as {@code EXPLAIN} shows it. */
final class Conditions {
  private static final Pattern CONDITION =
      Pattern.compile("(?:where|[cC]ondition)=\\[(.*?)(?:], \\w+=\\[|$)", Pattern.DOTALL);

  private Conditions() {}

  /** The operator's condition, if it reads a column of that input that may come from a vector. */
  static Optional<String> inexactOn(Transformation<?> operator, Transformation<?> input) {
    return CONDITION
        .matcher(String.valueOf(operator.getDescription()))
        .results()
        .map(condition -> condition.group(1))
        .filter(condition -> readsInexactColumn(condition, input))
        .findFirst();
  }

  /** The rows of an asynchronous call have lost the names of their columns, so any may be meant. */
  private static boolean readsInexactColumn(String condition, Transformation<?> input) {
    boolean nameless = String.valueOf(input.getDescription()).contains("AsyncCalc(");
    return input.getOutputType() instanceof DataTypeQueryable rows
        && rows.getDataType().getLogicalType() instanceof RowType row
        && row.getFields().stream()
            .filter(column -> isInexact(column.getType()))
            .anyMatch(column -> nameless || mention(column.getName()).matcher(condition).find());
  }

  /** A boolean may be the result of comparing a distance. */
  private static boolean isInexact(LogicalType type) {
    return type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)
        || type.isAnyOf(LogicalTypeRoot.DECIMAL, LogicalTypeRoot.BOOLEAN)
        || type.getChildren().stream().anyMatch(Conditions::isInexact);
  }

  /** A join appends a number to a name that both of its inputs have. */
  private static Pattern mention(String column) {
    return Pattern.compile("(?<!\\w)" + Pattern.quote(column) + "\\d*(?!\\w)");
  }
}
