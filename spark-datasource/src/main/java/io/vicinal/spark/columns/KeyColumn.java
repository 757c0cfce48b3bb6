package io.vicinal.spark.columns;

import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;

/**
 * The id once more, as a metadata column. Spark tells the rows that it changes by a column that is
 * declared never to be null, which {@code id} is not.
 */
public record KeyColumn(DataType dataType) implements MetadataColumn {
  /** The name, which no attribute can have. */
  public static final String NAME = "_id";

  /**
   * The id in a column of a row, which is not null there.
   *
   * @throws io.vicinal.api.VicinalException if it is a string that is empty or too long
   */
  public static RecordId read(IdType type, InternalRow row, int ordinal) {
    return type == IdType.INT64
        ? RecordId.of(row.getLong(ordinal))
        : RecordId.of(row.getUTF8String(ordinal).toString());
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean isNullable() {
    return false;
  }

  @Override
  public String comment() {
    return "the same as id";
  }
}
