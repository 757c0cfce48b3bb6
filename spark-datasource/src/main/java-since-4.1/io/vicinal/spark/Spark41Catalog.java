package io.vicinal.spark;

import io.vicinal.api.Existing;
import io.vicinal.api.Printable;
import io.vicinal.spark.table.definition.TableClauses;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalogCapability;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.catalog.constraints.PrimaryKey;

/** Creates tables as Spark asks for them since 4.1, with constraints. */
abstract class Spark41Catalog extends Spark40Catalog {
  @Override
  public Set<TableCatalogCapability> capabilities() {
    return Set.of(TableCatalogCapability.SUPPORT_TABLE_CONSTRAINT);
  }

  @Override
  public Table createTable(Identifier table, TableInfo declared)
      throws TableAlreadyExistsException, NoSuchNamespaceException {
    return create(table, clauses(declared));
  }

  @Override
  public StagedTable stageCreate(Identifier table, TableInfo declared)
      throws NoSuchNamespaceException {
    return stage(table, clauses(declared), Existing.KEPT);
  }

  @Override
  public StagedTable stageReplace(Identifier table, TableInfo declared)
      throws NoSuchNamespaceException {
    return stage(table, clauses(declared), Existing.REPLACED);
  }

  @Override
  public StagedTable stageCreateOrReplace(Identifier table, TableInfo declared)
      throws NoSuchNamespaceException {
    return stage(table, clauses(declared), Existing.REPLACED);
  }

  static TableClauses clauses(TableInfo declared) {
    List<String> key =
        Arrays.stream(declared.constraints()).flatMap(Spark41Catalog::keyColumns).toList();
    return new TableClauses(
        declared.schema(), List.of(declared.partitions()), declared.properties(), key);
  }

  private static Stream<String> keyColumns(Constraint constraint) {
    if (!(constraint instanceof PrimaryKey key)) {
      throw new UnsupportedOperationException(
          Printable.of(constraint.toDDL())
              + "; expected no constraints but PRIMARY KEY and NOT NULL");
    }
    return Arrays.stream(key.columns()).map(column -> String.join(".", column.fieldNames()));
  }
}
