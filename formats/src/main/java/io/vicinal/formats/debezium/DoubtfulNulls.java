package io.vicinal.formats.debezium;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.ProtobufValues;
import io.vicinal.formats.mapping.FieldMapping;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.ReplicaIdentity;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles nulls in the columns for which Debezium has no placeholder: pgvector's types and most
 * arrays. Unless the table has {@code REPLICA IDENTITY FULL}, an update sends null both for a large
 * unchanged value and for a removed value.
 */
public final class DoubtfulNulls {
  /** Arrays of these do have a placeholder. */
  private static final Set<AttributeType> ELEMENTS_WITH_PLACEHOLDER =
      Set.of(
          ScalarType.STRING,
          ScalarType.JSON,
          ScalarType.BINARY,
          ScalarType.INT32,
          ScalarType.INT64,
          ScalarType.DATE,
          LogicalType.UUID);

  private final List<String> columns;

  /** Those of them that are no vectors. */
  private final List<String> arrays;

  private final FieldMapping mapping;
  private final Ambiguities ambiguities;

  /** Creates the check for the columns of one schema. */
  public DoubtfulNulls(
      FormatOptions options,
      CollectionSchema schema,
      FieldMapping mapping,
      Ambiguities ambiguities) {
    this.mapping = mapping;
    this.ambiguities = ambiguities;
    this.arrays =
        schema.attributes().stream()
            .filter(attribute -> lacksPlaceholder(attribute.type()))
            .map(Attribute::name)
            .toList();
    Stream<String> vectors =
        Stream.concat(
            schema.vectorFields().stream().map(VectorField::name),
            schema.sparseFields().stream().map(SparseField::name));
    this.columns =
        options.replicaIdentity == ReplicaIdentity.FULL
            ? List.of()
            : Stream.concat(vectors, arrays.stream()).toList();
  }

  private static boolean lacksPlaceholder(AttributeType type) {
    return type instanceof AttributeType.Array array
        && !(array.element() instanceof AttributeType.Text)
        && !ELEMENTS_WITH_PLACEHOLDER.contains(array.element());
  }

  /** Whether the replica identity of a table matters. */
  public boolean mayRefuse() {
    return !columns.isEmpty();
  }

  /** Refuses a row that may come from an update, if it has such a null. */
  public void refuseIn(Map<?, ?> row) {
    for (Object field : row.keySet()) {
      String column = isNull(row.get(field)) ? mapping.target(field, row) : null;
      if (column != null && columns.contains(column) && !isFilled(column, row)) {
        VicinalException refusal =
            Refusal.advising(
                "null in '%s', which may be a large value that an update left alone; expected a"
                    + " table with REPLICA IDENTITY FULL, or, if it has that, %s",
                field, Remedy.waive(FormatOptions.REPLICA_IDENTITY, ReplicaIdentity.FULL));
        if (!arrays.contains(column)) {
          throw refusal;
        }
        ambiguities.refuseOrWarn(FormatOptions.REPLICA_IDENTITY, refusal);
      }
    }
  }

  /** A row may have a column under two names. */
  private boolean isFilled(String column, Map<?, ?> row) {
    return row.entrySet().stream()
        .anyMatch(
            each -> !isNull(each.getValue()) && column.equals(mapping.target(each.getKey(), row)));
  }

  private static boolean isNull(@Nullable Object value) {
    return value == null || ProtobufValues.isUnset(value);
  }
}
