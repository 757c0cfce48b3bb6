package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.Filter;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** What Spark plans joins by. */
public record ScanStatistics(OptionalLong numRows, OptionalLong sizeInBytes) implements Statistics {
  /** Of some columns of so many rows. How many of them pass a filter is not known beforehand. */
  public static ScanStatistics of(
      long rows, CollectionSchema schema, StructType columns, Optional<Filter> filter) {
    return new ScanStatistics(
        filter.isPresent() ? OptionalLong.empty() : OptionalLong.of(rows),
        OptionalLong.of(rows * rowBytes(schema, columns)));
  }

  private static long rowBytes(CollectionSchema schema, StructType columns) {
    long bytes = Long.BYTES;
    for (StructField column : columns.fields()) {
      Optional<VectorField> vector = schema.findVectorField(column.name());
      bytes +=
          vector.isPresent()
              ? (long) vector.get().dimension() * Float.BYTES
              : column.dataType().defaultSize();
    }
    return bytes;
  }
}
