package io.vicinal.spark.columns;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** Names of columns as users write them. */
public final class ColumnNames {
  private ColumnNames() {}

  /** The column of a name. Letter case counts only where it tells two columns apart. */
  public static Optional<StructField> find(StructType columns, String name) {
    List<StructField> alike =
        Arrays.stream(columns.fields()).filter(each -> each.name().equalsIgnoreCase(name)).toList();
    return alike.stream().filter(each -> alike.size() == 1 || each.name().equals(name)).findFirst();
  }

  /** The path of a field in a struct, or of a column if the parent is empty. */
  public static List<String> child(List<String> parent, String name) {
    return Stream.concat(parent.stream(), Stream.of(name)).toList();
  }

  /** The columns of some names, in which dots and backquotes mean nothing. */
  public static Column[] columns(List<String> names) {
    return names.stream().map(ColumnNames::quoted).map(functions::col).toArray(Column[]::new);
  }

  /** A column to sort ids by: strings that a collation takes for the same are different ids. */
  public static Column uncollated(StructField field) {
    Column column = functions.col(quoted(field.name()));
    return field.dataType() instanceof StringType ? column.cast(DataTypes.BinaryType) : column;
  }

  /** A name for Spark to parse, in which dots and backquotes mean nothing. */
  public static String quoted(String name) {
    return QuotingUtils.quoteIdentifier(name);
  }
}
