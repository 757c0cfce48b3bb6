package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.flink.columns.VectorOptions;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;

/**
 * The collection of a {@code CREATE TABLE} in the catalog. A node keeps no table, so what would
 * come back otherwise than it was declared is refused.
 */
final class NewCollection {
  private static final ConfigOption<Integer> SHARDS =
      ConfigOptions.key("shards").intType().defaultValue(1);

  private NewCollection() {}

  static CollectionSpec of(String name, ResolvedCatalogTable table) {
    table.getOptions().keySet().forEach(NewCollection::checkOption);
    CollectionSchema schema = VicinalTableFactory.columns(table).newSchema();
    ResolvedSchema declared = table.getResolvedSchema();
    List<String> key = declared.getPrimaryKey().orElseThrow().getColumns();
    if (!key.equals(List.of(CollectionSchema.ID))
        || !declared.getColumnNames().equals(schema.fieldNames())) {
      throw new ValidationException(
          "the columns %s with the key %s; expected the key id, then vectors, then attributes: %s"
              .formatted(declared.getColumnNames(), key, schema.fieldNames()));
    }
    if (!declared.getWatermarkSpecs().isEmpty() || table.isPartitioned()) {
      throw new ValidationException(
          "a table with a watermark or partitions; expected those in a temporary table LIKE it");
    }
    return new CollectionSpec(name, schema, Configuration.fromMap(table.getOptions()).get(SHARDS));
  }

  private static void checkOption(String key) {
    if (!key.equals(SHARDS.key()) && !key.startsWith(VectorOptions.PREFIX)) {
      throw new ValidationException(
          "option '%s'; expected '%s' and '%s…', and others in an OPTIONS hint of a statement"
              .formatted(key, SHARDS.key(), VectorOptions.PREFIX));
    }
  }
}
