package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** Fits the rows of an append to the columns and properties that a directory has. */
final class AppendedRows {
  private AppendedRows() {}

  /** The rows in the directory's types. Columns go by name, and missing ones are null. */
  static Dataset<Row> fit(
      Dataset<Row> rows, DirectoryHandle directory, Map<String, String> properties) {
    CollectionSpec spec = directory.manifest().spec();
    StructType table =
        CharVarcharUtils.replaceCharVarcharWithStringInSchema(SparkTypes.table(spec.schema()));
    List<String> conflicts =
        new WantedTable(spec.name(), table, properties, Dimensions.NONE).conflicts(spec);
    if (!conflicts.isEmpty()) {
      throw misfit(directory, "the options " + conflicts + " differ from its properties");
    }
    List<Column> columns = new ArrayList<>();
    for (StructField given : rows.schema().fields()) {
      StructField own =
          ColumnNames.find(table, given.name())
              .orElseThrow(() -> misfit(directory, "it has no column '" + given.name() + "'"));
      Column value = functions.col(ColumnNames.quoted(given.name()));
      if (spec.schema().findVectorField(own.name()).isEmpty()
          && spec.schema().findSparseField(own.name()).isEmpty()
          && !given.dataType().sameType(own.dataType())) {
        if (!widens(given.dataType(), own.dataType())) {
          throw misfit(directory, "it has " + own.toDDL() + ", and the rows " + given.toDDL());
        }
        value = value.cast(own.dataType().asNullable());
      }
      columns.add(value.as(own.name()));
    }
    for (StructField own : table.fields()) {
      if (ColumnNames.find(rows.schema(), own.name()).isEmpty()) {
        if (!own.nullable()) {
          throw misfit(directory, "the rows lack its column '" + own.name() + "'");
        }
        columns.add(functions.lit(null).cast(own.dataType()).as(own.name()));
      }
    }
    return rows.select(columns.toArray(Column[]::new));
  }

  /** Spark casts structs by position, and would swap the values of fields in another order. */
  private static boolean widens(DataType given, DataType own) {
    return StoredTypes.takes(own, given)
        && DataType.equalsStructurallyByName(given, own, SQLConf.get().resolver());
  }

  private static VicinalException misfit(DirectoryHandle directory, String fault) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "cannot append to directory %s: %s; only mode 'overwrite' changes columns and properties"
            .formatted(directory.files(), fault));
  }
}
