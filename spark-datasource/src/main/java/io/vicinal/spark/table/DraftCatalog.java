package io.vicinal.spark.table;

import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.table.definition.Alteration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The catalog of the target of a MERGE WITH SCHEMA EVOLUTION while Spark analyzes it. Spark alters
 * the table at that time; here that only changes a draft, and {@link MergePlanning} leaves the rest
 * to the job. For the analyzer's thread.
 */
final class DraftCatalog implements TableCatalog {
  private final CatalogPlugin real;
  private final VicinalTable stored;
  private VicinalTable draft;

  DraftCatalog(CatalogPlugin real, VicinalTable stored) {
    this.real = real;
    this.stored = stored;
    this.draft = stored;
  }

  /** That of a relation, if it is the target of such a statement. */
  static Optional<DraftCatalog> of(DataSourceV2Relation relation) {
    return Conversions.toJava(relation.catalog())
        .filter(DraftCatalog.class::isInstance)
        .map(DraftCatalog.class::cast);
  }

  CatalogPlugin real() {
    return real;
  }

  /** The table as the node has it. */
  VicinalTable stored() {
    return stored;
  }

  /** The table with the columns that the statement adds. */
  VicinalTable draft() {
    return draft;
  }

  @Override
  public String name() {
    return real.name();
  }

  @Override
  public Table loadTable(Identifier table) {
    return draft;
  }

  @Override
  public Table alterTable(Identifier table, TableChange... changes) {
    for (TableChange change : changes) {
      // Spark 4.1 insists on this for any difference of types, where later releases cast.
      if (change instanceof TableChange.UpdateColumnType column) {
        throw new UnsupportedOperationException(
            ("MERGE WITH SCHEMA EVOLUTION would change column '%s' of %s to %s; expected the"
                    + " table's type: cast the column in the source")
                .formatted(
                    String.join(".", column.fieldNames()),
                    stored.name(),
                    column.newDataType().sql()));
      }
      // A job that fails could not take a field back.
      if (change instanceof TableChange.AddColumn field && field.fieldNames().length > 1) {
        throw new UnsupportedOperationException(
            ("MERGE WITH SCHEMA EVOLUTION would add the field '%s' to %s, and adds only whole"
                    + " columns; add the field first with ALTER TABLE … ADD COLUMN")
                .formatted(String.join(".", field.fieldNames()), stored.name()));
      }
    }
    CollectionHandle before = draft.collection();
    CollectionHandle after =
        new CollectionHandle(
            before.pinned(), Alteration.of(before.spec(), List.of(changes)).result());
    draft = new VicinalTable(stored.name(), after, stored.defaults()).forWrite();
    return draft;
  }

  @Override
  public void initialize(String name, CaseInsensitiveStringMap options) {
    throw unexpected("initialize");
  }

  @Override
  public Identifier[] listTables(String[] namespace) {
    throw unexpected("listTables");
  }

  @Override
  @SuppressWarnings("deprecation") // Abstract in Spark 3.5.
  public Table createTable(
      Identifier table,
      StructType columns,
      Transform[] partitions,
      Map<String, String> properties) {
    throw unexpected("createTable");
  }

  @Override
  public boolean dropTable(Identifier table) {
    throw unexpected("dropTable");
  }

  @Override
  public void renameTable(Identifier from, Identifier to) {
    throw unexpected("renameTable");
  }

  private IllegalStateException unexpected(String call) {
    return new IllegalStateException(call + " in the analysis of a MERGE into " + stored);
  }
}
