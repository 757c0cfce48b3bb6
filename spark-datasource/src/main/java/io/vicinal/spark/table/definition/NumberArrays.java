package io.vicinal.spark.table.definition;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Arrays of decimals or integers that a creating write means as vectors: Spark types {@code
 * array(1.0, 2.0)} as decimals.
 */
public final class NumberArrays {
  private NumberArrays() {}

  /**
   * The columns of a query with {@code ARRAY<FLOAT>} for each such array: one that has a vector's
   * property, or else the only array of decimals where nothing else could be the vector field.
   *
   * @param properties the names of the table's
   */
  public static StructType asVectors(StructType columns, Collection<String> properties) {
    List<StructField> named =
        properties.stream()
            .flatMap(key -> VectorProperties.columnOf(key).stream())
            .flatMap(name -> ColumnNames.find(columns, name).stream())
            .toList();
    List<StructField> vectors = named.isEmpty() ? onlyDecimals(columns, properties) : named;
    return DataTypes.createStructType(
        Arrays.stream(columns.fields())
            .map(column -> vectors.contains(column) ? asVector(column) : column)
            .toList());
  }

  private static List<StructField> onlyDecimals(StructType columns, Collection<String> properties) {
    List<StructField> possible =
        Arrays.stream(columns.fields())
            .filter(column -> isVector(column) || element(column) instanceof DecimalType)
            .filter(column ->
                properties.stream()
                    .noneMatch(TableProperties.sparse(column.name())::equalsIgnoreCase))
            .toList();
    return possible.size() == 1 ? possible : List.of();
  }

  private static StructField asVector(StructField column) {
    return element(column) instanceof NumericType && !isVector(column)
        ? new StructField(column.name(), SparkTypes.VECTOR, column.nullable(), column.metadata())
        : column;
  }

  private static boolean isVector(StructField column) {
    return StoredTypes.vectorElements(column.dataType()).isPresent();
  }

  private static DataType element(StructField column) {
    return column.dataType() instanceof ArrayType array ? array.elementType() : DataTypes.NullType;
  }
}
