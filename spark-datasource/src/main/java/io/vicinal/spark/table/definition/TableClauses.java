package io.vicinal.spark.table.definition;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.types.StructType;

/**
 * The clauses of a statement that creates a table, as any release of Spark passes them.
 *
 * @param primaryKey the columns of that constraint; empty without one
 */
public record TableClauses(
    StructType schema,
    List<Transform> partitions,
    Map<String, String> properties,
    List<String> primaryKey) {
  /** Those of a statement without constraints. */
  public static TableClauses of(
      StructType schema, Transform[] partitions, Map<String, String> properties) {
    return new TableClauses(schema, List.of(partitions), properties, List.of());
  }
}
