package io.vicinal.spark.neighbors;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/** Names the rows of one side of a join, and their operands, in errors. */
final class RowNames {
  private static final int NAMING_COLUMNS = 2;
  private static final List<DataType> NAMING_TYPES =
      List.of(DataTypes.LongType, DataTypes.IntegerType, DataTypes.StringType);

  private RowNames() {}

  /** A row has no key here: it is told by its first numbers and texts, of those that are read. */
  static String of(InternalRow row, List<Attribute> columns) {
    return IntStream.range(0, columns.size())
        .filter(i -> NAMING_TYPES.contains(columns.get(i).dataType()) && !row.isNullAt(i))
        .limit(NAMING_COLUMNS)
        .mapToObj(i ->
            String.format(
                Locale.ROOT,
                " with %s = %.40s",
                columns.get(i).name(),
                row.get(i, columns.get(i).dataType())))
        .collect(Collectors.joining(","));
  }

  static String of(Expression operand) {
    return operand instanceof Attribute column ? column.name() : operand.sql();
  }
}
