package io.vicinal.spark.table.definition;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.Transform;

/**
 * {@code PARTITIONED BY (column)}, or the property {@value #PROPERTY}, as a collection's partition
 * key.
 */
public final class Partitioning {
  static final String PROPERTY = "partition-key";

  private Partitioning() {}

  /** The clause of a collection. */
  public static Transform[] of(CollectionSchema schema) {
    return schema.partitionKey().stream()
        .map(column -> Expressions.identity(ColumnNames.quoted(column)))
        .toArray(Transform[]::new);
  }

  /** Adds the clause of a statement, if it has one, to the properties of the table. */
  static void declare(String table, List<Transform> clause, Map<String, String> properties) {
    if (clause.isEmpty()) {
      return;
    }
    if (clause.size() > 1
        || !clause.get(0).name().equals("identity")
        || clause.get(0).references()[0].fieldNames().length > 1) {
      throw new UnsupportedOperationException(
          ("table '%s' PARTITIONED BY %s; expected one column without a function, whose values are"
                  + " hashed to the shards of TBLPROPERTIES ('shards' = '4')")
              .formatted(Printable.of(table), Printable.of(clause.toString())));
    }
    String column = clause.get(0).references()[0].fieldNames()[0];
    Optional<String> other = take(new Settings(properties));
    if (other.isEmpty()) {
      properties.put(PROPERTY, column);
    } else if (!other.get().equalsIgnoreCase(column)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "PARTITIONED BY (%s) with the property '%s' = '%s'; expected one partition key"
              .formatted(column, PROPERTY, other.get()));
    }
  }

  /** Takes the property, whose hyphen may be left out as that of an option. */
  static Optional<String> take(Settings settings) {
    return Stream.of(PROPERTY, "partitionkey", "partition_key", "partition.key")
        .flatMap(spelling -> settings.take(spelling).stream())
        .findFirst();
  }
}
