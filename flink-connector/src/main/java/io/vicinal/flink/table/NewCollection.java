package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.flink.columns.Misfits;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.VectorOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;

/** The collection that is made for a table. */
final class NewCollection {
  static final ConfigOption<Integer> SHARDS = ConfigOptions.key("shards").intType().defaultValue(1);

  private NewCollection() {}

  /**
   * Of a sink that creates its collection. Text has no length: by default Flink enforces none, so
   * the rows of a job may well be longer than its table says.
   */
  static CollectionSchema ofSink(ResolvedCatalogTable table) {
    return schema(table, VicinalTableFactory.columns(table).withoutLengths());
  }

  /** The physical columns of a table, with its key, comments and properties. */
  private static CollectionSchema schema(ResolvedCatalogTable table, TableColumns columns) {
    CollectionSchema schema = versioned(columns.newSchema(), table.getOptions());
    Map<String, String> comments = new HashMap<>();
    for (Column column : table.getResolvedSchema().getColumns()) {
      if (column.isPhysical()) {
        column.getComment().ifPresent(comment -> comments.put(column.getName(), comment));
      }
    }
    Map<String, String> properties = new HashMap<>();
    table
        .getOptions()
        .forEach((key, value) ->
            TableProperties.property(key).ifPresent(name -> properties.put(name, value)));
    if (!table.getComment().isEmpty()) {
      properties.put(TableProperties.COMMENT, table.getComment());
    }
    CollectionSchema created =
        partitioned(
            schema.withLayout(schema.layout().withComments(comments).withProperties(properties)),
            table.getPartitionKeys());
    IdleOptions.checkChunking(created);
    return created;
  }

  private static CollectionSchema versioned(CollectionSchema schema, Map<String, String> options) {
    String column = options.get(VicinalTableOptions.VERSION_FIELD.key());
    return column == null ? schema : schema.withVersionField(column);
  }

  private static CollectionSchema partitioned(CollectionSchema schema, List<String> columns) {
    if (columns.size() > 1) {
      throw Misfits.of("PARTITIONED BY " + columns + "; expected one column");
    }
    return columns.isEmpty() ? schema : schema.withPartitionKey(columns.get(0));
  }

  /** Of a {@code CREATE TABLE} in the catalog; refuses what a collection would not keep. */
  static CollectionSpec of(String name, ResolvedCatalogTable table, SparseColumns sparse) {
    table.getOptions().keySet().forEach(NewCollection::checkOption);
    ResolvedSchema declared = table.getResolvedSchema();
    if (!declared.getColumns().stream().allMatch(Column::isPhysical)
        || !declared.getWatermarkSpecs().isEmpty()) {
      throw new ValidationException(
          "a table with computed or metadata columns or a watermark; expected those in"
              + " a temporary table LIKE it");
    }
    int shards = Configuration.fromMap(table.getOptions()).get(SHARDS);
    CollectionSchema schema = schema(table, VicinalTableFactory.columns(table));
    sparse.requireShown(schema.columns());
    return new CollectionSpec(name, schema, shards);
  }

  private static void checkOption(String key) {
    if (key.equals(VicinalTableOptions.VERSION_FIELD.key())) {
      return;
    }
    IdleOptions.checkStored(key);
    boolean kept =
        key.equals(SHARDS.key())
            || key.equals(VicinalTableOptions.PRIMARY_KEY.key())
            || key.startsWith(VectorOptions.PREFIX)
            || TableProperties.property(key).isPresent();
    if (!kept) {
      throw Misfits.of(
          ("option '%s'; expected '%s', '%s', 'version-field', '%s…' and properties of your"
                  + " own, and the connector's other options in an OPTIONS hint")
              .formatted(
                  key, SHARDS.key(), VicinalTableOptions.PRIMARY_KEY.key(), VectorOptions.PREFIX));
    }
  }
}
