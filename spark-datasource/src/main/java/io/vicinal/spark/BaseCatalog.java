package io.vicinal.spark;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Existing;
import io.vicinal.spark.table.SystemProcedures;
import io.vicinal.spark.table.VicinalTable;
import io.vicinal.spark.table.definition.TableClauses;
import java.util.Optional;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.StagingTableCatalog;
import org.apache.spark.sql.connector.catalog.Table;

/**
 * What {@link VicinalCatalog} does on every release of Spark. The classes between the two adapt it
 * to the interfaces of the release that the jar is for.
 */
abstract class BaseCatalog implements StagingTableCatalog {
  abstract VicinalTable find(Identifier table) throws NoSuchTableException;

  final Table create(Identifier table, TableClauses declared)
      throws TableAlreadyExistsException, NoSuchNamespaceException {
    return create(table, declared, Optional.empty());
  }

  /** Creates a table, which takes what it does not declare from the collection that it is like. */
  abstract Table create(Identifier table, TableClauses declared, Optional<CollectionSpec> like)
      throws TableAlreadyExistsException, NoSuchNamespaceException;

  abstract StagedTable stage(Identifier table, TableClauses declared, Existing existing)
      throws NoSuchNamespaceException;

  abstract SystemProcedures procedures();
}
