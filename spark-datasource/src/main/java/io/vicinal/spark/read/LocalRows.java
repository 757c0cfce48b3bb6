package io.vicinal.spark.read;

import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.types.StructType;

/** A few rows that the driver has. */
public record LocalRows(StructType readSchema, List<InternalRow> content) implements LocalScan {
  @Override
  public InternalRow[] rows() {
    return content.toArray(InternalRow[]::new);
  }
}
