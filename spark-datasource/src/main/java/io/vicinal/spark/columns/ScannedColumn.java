package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.rules.SourceProperties;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * Repeats the text or the vector of a lenient source as a metadata column. No assignment changes
 * it, so it shows the writer of an UPDATE or a MERGE what the statement has read.
 *
 * @param original the column of the table that it repeats
 */
public record ScannedColumn(String name, String original, DataType dataType)
    implements MetadataColumn {
  private static final String PREFIX = "_scanned_";

  /** Those of all lenient sources of a collection. */
  public static List<ScannedColumn> allOf(CollectionSchema schema) {
    DataType floats = DataTypes.createArrayType(DataTypes.FloatType);
    return SourceProperties.lenient(schema).stream()
        .flatMap(source ->
            Stream.of(
                of(schema, source.column(), DataTypes.StringType),
                of(schema, source.field(), floats)))
        .distinct()
        .toList();
  }

  private static ScannedColumn of(CollectionSchema schema, String original, DataType type) {
    return new ScannedColumn(SystemColumns.name(schema, PREFIX + original), original, type);
  }

  /** The column that a system column repeats, given its usual name. */
  static Optional<String> originalOf(String usual) {
    return usual.startsWith(PREFIX)
        ? Optional.of(usual.substring(PREFIX.length()))
        : Optional.empty();
  }

  @Override
  public String comment() {
    return "the value of '" + original + "' that an UPDATE or a MERGE has read";
  }
}
