package io.vicinal.flink.table;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ListType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.flink.columns.ColumnTypes;
import io.vicinal.flink.columns.DocumentTables;
import io.vicinal.flink.columns.SparseRows;
import io.vicinal.flink.columns.VectorOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.types.DataType;

/** Collections as the tables that were declared; the inverse of {@link NewCollection}. */
final class CatalogTables {
  /** After the name of a collection of chunks, it names the table that takes its documents. */
  private static final String DOCUMENTS = "$documents";

  private CatalogTables() {}

  /** The table of the chunks, if a path names that of their documents. */
  static Optional<ObjectPath> chunksOf(ObjectPath path) {
    String name = path.getObjectName();
    int end = name.length() - DOCUMENTS.length();
    return end > 0 && name.endsWith(DOCUMENTS)
        ? Optional.of(new ObjectPath(path.getDatabaseName(), name.substring(0, end)))
        : Optional.empty();
  }

  /** The table that writes the documents of a collection. It lacks what only chunks have. */
  static CatalogTable describeDocuments(
      CollectionSchema schema, Map<String, String> address, SparseColumns sparse) {
    Chunking chunking =
        DocumentTables.chunking(schema)
            .orElseThrow(() ->
                new ValidationException(
                    "Cannot write documents; expected the table option 'chunking.text'"));
    return describe(
        chunking.documents(schema),
        address,
        column ->
            sparse.shows(column)
                && !column.name().equals(chunking.vector())
                && FieldSuccession.of(schema, column.name())
                    .filter(each -> each.former().equals(chunking.vector()))
                    .isEmpty());
  }

  /**
   * The table of a collection.
   *
   * @param address the options by which a job finds the collection
   */
  static CatalogTable describe(
      CollectionSchema schema, Map<String, String> address, SparseColumns sparse) {
    return describe(schema, address, sparse::shows);
  }

  private static CatalogTable describe(
      CollectionSchema schema, Map<String, String> address, Predicate<TableColumn> shown) {
    Schema.Builder table = Schema.newBuilder();
    for (TableColumn column : schema.columns()) {
      if (shown.test(column)) {
        table
            .column(column.name(), type(column, schema))
            .withComment(schema.layout().comments().get(column.name()));
      }
    }
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    String comment = properties.remove(TableProperties.COMMENT);
    Map<String, String> options = new HashMap<>(address);
    properties.forEach((name, value) -> options.put(TableProperties.option(name), value));
    schema.vectorFields().stream()
        .filter(shown)
        .forEach(field -> options.putAll(VectorOptions.describe(field)));
    schema.sparseFields().stream()
        .filter(shown)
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
