package io.vicinal.formats;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.FormatOptions.ReplicaIdentity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The columns for which Debezium has no {@linkplain UnavailableValue placeholder}: pgvector's, and
 * most arrays. A large value of theirs that an update left alone comes as null, as does one that it
 * removed, unless the table has {@code REPLICA IDENTITY FULL}.
 */
final class DoubtfulNulls {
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

  /** As messages call them. */
  private final List<String> columns;

  /** Those of them that are no vectors. */
  private final List<String> arrays;

  private final Ambiguities ambiguities;

  DoubtfulNulls(FormatOptions options, CollectionSchema schema, Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.arrays =
        schema.attributes().stream()
            .filter(attribute -> lacksPlaceholder(attribute.type()))
            .map(Attribute::name)
            .map(options::sourceOf)
            .toList();
    Stream<String> vectors =
        Stream.concat(
            schema.vectorFields().stream().map(VectorField::name),
            schema.sparseFields().stream().map(SparseField::name));
    this.columns =
        options.replicaIdentity == ReplicaIdentity.FULL
            ? List.of()
            : Stream.concat(vectors.map(options::sourceOf), arrays.stream()).toList();
  }

  private static boolean lacksPlaceholder(AttributeType type) {
    return type instanceof AttributeType.Array array
        && !(array.element() instanceof AttributeType.Text)
        && !ELEMENTS_WITH_PLACEHOLDER.contains(array.element());
  }

  /** Whether the replica identity of a table matters. */
  boolean mayRefuse() {
    return !columns.isEmpty();
  }

  /** Refuses a row that may come from an update, if it has such a null. */
  void refuseIn(Map<?, ?> row) {
    for (String column : columns) {
      String field = FieldNames.find(column, row);
      if (field != null && (row.get(field) == null || ProtobufValues.isUnset(row.get(field)))) {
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
}
