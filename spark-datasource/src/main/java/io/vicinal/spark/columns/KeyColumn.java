package io.vicinal.spark.columns;

import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;

/**
 * The id once more, as a metadata column. Spark tells the rows that it changes by a column that is
 * declared never to be null, which {@code id} is not.
 */
public record KeyColumn(DataType dataType) implements MetadataColumn {
  /** The name, which no attribute can have. */
  public static final String NAME = "_id";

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
