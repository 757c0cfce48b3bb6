package io.vicinal.flink.table;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ListType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.flink.columns.SparseRows;
import io.vicinal.flink.columns.VectorOptions;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.types.DataType;

/** Collections as the tables that were declared; the inverse of {@link NewCollection}. */
final class CatalogTables {
  private CatalogTables() {}

  /**
   * The table of a collection.
   *
   * @param address the options by which a job finds the collection
   */
  static CatalogTable describe(
      CollectionSchema schema, Map<String, String> address, SparseColumns sparse) {
    Schema.Builder table = Schema.newBuilder();
    for (TableColumn column : schema.columns()) {
      if (sparse.shows(column)) {
        table
            .column(column.name(), type(column, schema))
            .withComment(schema.layout().comments().get(column.name()));
      }
    }
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    String comment = properties.remove(TableProperties.COMMENT);
    Map<String, String> options = new HashMap<>(address);
    properties.forEach((name, value) -> options.put(TableProperties.option(name), value));
    schema.vectorFields().forEach(field -> options.putAll(VectorOptions.describe(field)));
    schema.sparseFields().stream()
        .filter(sparse::shows)
        .forEach(field -> options.putAll(VectorOptions.describe(field)));
    schema
        .versionField()
        .ifPresent(column -> options.put(VicinalTableOptions.VERSION_FIELD.key(), column));
    return CatalogTable.newBuilder()
        .schema(table.primaryKey(schema.key().names()).build())
        .comment(comment)
        .partitionKeys(schema.partitionKey().stream().toList())
        .options(options)
        .build();
  }

  /** Vectors are nullable to Flink, so that a patch can leave them out. */
  private static DataType type(TableColumn column, CollectionSchema schema) {
    if (column instanceof Attribute attribute) {
      DataType type = ColumnTypes.sql(shown(attribute.type(), schema));
      return attribute.nullable() ? type : type.notNull();
    }
    return column instanceof VectorField field
        ? ColumnTypes.sql(field.elementType())
        : SparseRows.TYPE;
  }

  /** Savepoints have the lists of plain collections with nullable elements in their row types. */
  private static AttributeType shown(AttributeType type, CollectionSchema schema) {
    return type instanceof ListType list && schema.hasPlainLayout()
        ? new ListType(list.element(), true)
        : type;
  }
}
