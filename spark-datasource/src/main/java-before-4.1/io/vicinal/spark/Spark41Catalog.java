package io.vicinal.spark;

import io.vicinal.api.Existing;
import io.vicinal.spark.table.definition.TableClauses;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.types.StructType;

/** Creates tables as Spark asks for them before 4.1. */
@SuppressWarnings("deprecation") // These are the abstract forms, which the others call.
abstract class Spark41Catalog extends Spark40Catalog {
  @Override
  public Table createTable(
      Identifier table, StructType schema, Transform[] partitions, Map<String, String> properties)
      throws TableAlreadyExistsException, NoSuchNamespaceException {
    return create(table, TableClauses.of(schema, partitions, properties));
  }

  @Override
  public StagedTable stageCreate(
      Identifier table, StructType schema, Transform[] partitions, Map<String, String> properties)
      throws NoSuchNamespaceException {
    return stage(table, TableClauses.of(schema, partitions, properties), Existing.KEPT);
  }

  @Override
  public StagedTable stageReplace(
      Identifier table, StructType schema, Transform[] partitions, Map<String, String> properties)
      throws NoSuchNamespaceException {
    return stage(table, TableClauses.of(schema, partitions, properties), Existing.REPLACED);
  }

  @Override
  public StagedTable stageCreateOrReplace(
      Identifier table, StructType schema, Transform[] partitions, Map<String, String> properties)
      throws NoSuchNamespaceException {
    return stage(table, TableClauses.of(schema, partitions, properties), Existing.REPLACED);
  }
}
