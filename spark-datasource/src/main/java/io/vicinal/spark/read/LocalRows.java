package io.vicinal.spark.read;

import java.util.List;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.types.StructType;
import scala.Function1;

/** A few rows that the driver has. */
public record LocalRows(StructType readSchema, List<InternalRow> content) implements LocalScan {
  /** Rows of plain values: strings, numbers, instants and lists of them. */
  public static LocalRows of(StructType columns, List<Row> rows) {
    Function1<Object, Object> converter = CatalystTypeConverters.createToCatalystConverter(columns);
    return new LocalRows(
        columns, rows.stream().map(row -> (InternalRow) converter.apply(row)).toList());
  }

  @Override
  public InternalRow[] rows() {
    return content.toArray(InternalRow[]::new);
  }
}
