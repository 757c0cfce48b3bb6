package io.vicinal.tools.parquet;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.TableColumn;
import java.util.List;
import java.util.Optional;

/**
 * What a file of records holds.
 *
 * @param columns in their order
 * @param collection that an import makes of it. Columns without a vector make none, and their
 *     records have the key among the attributes
 */
public record ExportedTable(List<TableColumn> columns, Optional<CollectionSpec> collection) {
  /** A whole collection. */
  public static ExportedTable of(CollectionSpec collection) {
    return new ExportedTable(collection.schema().columns(), Optional.of(collection));
  }
}
