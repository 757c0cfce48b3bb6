package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;

/** Hides a column that was added after a snapshot. A query that names it reads nulls. */
public record LaterColumn(String name, DataType dataType) implements MetadataColumn {
  /** The columns that a snapshot is read with, beyond its own. */
  public static List<LaterColumn> of(CollectionSchema read, CollectionSchema own) {
    return Arrays.stream(SparkTypes.table(read).fields())
        .filter(column -> !own.layout().order().contains(column.name()))
        .map(
            column ->
                new LaterColumn(
                    column.name(),
                    CharVarcharUtils.replaceCharVarcharWithString(column.dataType())))
        .toList();
  }

  @Override
  public String comment() {
    return "added after the snapshot, so null in all its rows";
  }
}
