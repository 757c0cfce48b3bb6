package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.ChangeColumns;

/**
 * The names of the columns that the connector adds to a table's own. They give way as in {@link
 * CollectionSchema#systemColumn}, but also to a name in another letter case, which Spark takes for
 * the same.
 */
public final class SystemColumns {
  /** What the changelogs of Spark call the sequence number of a change. */
  public static final String COMMIT_VERSION = "_commit_version";

  private SystemColumns() {}

  /** What a column such as {@code _distance} is called beside those of a table. */
  public static String name(CollectionSchema schema, String usual) {
    boolean taken = schema.layout().order().stream().anyMatch(usual::equalsIgnoreCase);
    return taken ? name(schema, "_" + usual) : usual;
  }

  /** What a column of Spark's is called in the batches of the store. */
  public static String stored(CollectionSchema schema, String column) {
    if (schema.layout().order().contains(column)) {
      return column;
    }
    String usual = column.replaceFirst("^_+", "_");
    return switch (usual) {
      case KeyColumn.NAME -> schema.idColumn();
      case COMMIT_VERSION -> schema.systemColumn(ChangeColumns.SEQUENCE_NUMBER);
      default -> ScannedColumn.originalOf(usual).orElseGet(() -> schema.systemColumn(usual));
    };
  }
}
