package io.vicinal.spark.write.row;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.interop.Spark41;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;

/**
 * Where the columns of a collection are in the rows of a write. Immutable.
 *
 * <p>Spark fits the rows of a job to the table as it was when the job was planned, and passes those
 * of a stream on as they are. Read as another type than they have, they would be garbage.
 */
public final class RowColumns {
  static final int ABSENT = -1;

  private final StructType columns;
  private final Map<String, Integer> ordinals;

  private RowColumns(StructType columns, Map<String, Integer> ordinals) {
    this.columns = columns;
    this.ordinals = ordinals;
  }

  /**
   * Finds the columns by name. Those that are nullable may be missing.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming all that do not fit
   */
  public static RowColumns of(CollectionSchema schema, StructType columns) {
    StructType table = SparkTypes.table(schema);
    Map<String, Integer> ordinals = new HashMap<>();
    List<String> faults = new ArrayList<>();
    for (int i = 0; i < columns.length(); i++) {
      StructField given = columns.fields()[i];
      StructField own = ColumnNames.find(table, given.name()).orElse(null);
      if (own == null || ordinals.putIfAbsent(own.name(), i) != null) {
        faults.add("column '" + given.name() + "' is one too many");
      } else if (!fits(given.dataType(), own, schema)) {
        faults.add(
            "column '%s' has type %s, expected %s"
                .formatted(given.name(), given.dataType().sql(), own.dataType().sql()));
      }
    }
    Arrays.stream(table.fields())
        .filter(own -> !own.nullable() && !ordinals.containsKey(own.name()))
        .forEach(own -> faults.add("column '" + own.name() + "' is missing"));
    if (!faults.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("the rows do not fit the table (%s): %s. Select and cast the table's columns, add new"
                  + " ones with the option mergeSchema, or write to a table with these columns")
              .formatted(table.toDDL(), String.join("; ", faults)));
    }
    return new RowColumns(columns, ordinals);
  }

  private static boolean fits(DataType given, StructField own, CollectionSchema schema) {
    if (schema.findVectorField(own.name()).isPresent()) {
      return StoredTypes.vectorElements(given).isPresent();
    }
    if (schema.findSparseField(own.name()).isPresent()) {
      return SparseVectors.fits(given);
    }
    return layout(given).sameType(layout(own.dataType()));
  }

  /** A type without what makes no difference to the bytes of a row. */
  private static DataType layout(DataType type) {
    if (type instanceof UserDefinedType<?> defined) {
      return layout(defined.sqlType());
    }
    if (type instanceof ArrayType array) {
      return DataTypes.createArrayType(layout(array.elementType()));
    }
    if (type instanceof MapType map) {
      return DataTypes.createMapType(layout(map.keyType()), layout(map.valueType()));
    }
    if (type instanceof StructType struct) {
      return DataTypes.createStructType(
          Arrays.stream(struct.fields())
              .map(field ->
                  DataTypes.createStructField(field.name(), layout(field.dataType()), true))
              .toList());
    }
    if (Spark41.isTime(type)) {
      return SparkTypes.attribute(LogicalType.TIME);
    }
    return StoredTypes.isText(type) ? DataTypes.StringType : type;
  }

  /** The place of a column in a row, or {@link #ABSENT}. */
  int ordinal(TableColumn column) {
    return ordinals.getOrDefault(column.name(), ABSENT);
  }

  /** The column at a place of a row. */
  StructField at(int ordinal) {
    return columns.fields()[ordinal];
  }
}
