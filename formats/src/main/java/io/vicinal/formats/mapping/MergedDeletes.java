package io.vicinal.formats.mapping;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.MergeRules;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.Refusal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a delete does when several topics merge their columns into the same records. The
 * delete may mean the whole record or only its topic's columns, and the message does not name those
 * columns.
 */
public final class MergedDeletes {
  private final CollectionSchema schema;
  private final boolean merges;
  private final List<String> cleared;

  /**
   * Reads the options.
   *
   * @throws VicinalException if they do not fit the collection
   */
  public MergedDeletes(FormatOptions options, CollectionSchema schema) {
    this.schema = schema;
    this.merges = options.writeMode == FormatOptions.WriteMode.MERGE;
    this.cleared = options.clearedByDelete;
    Optional<String> obstacle =
        merges ? MergeRules.obstacle(schema, schema.fieldNames()) : Optional.empty();
    if (obstacle.isPresent()) {
      throw FormatOptions.refused(FormatOptions.WRITE_MODE, "is merge, but " + obstacle.get());
    }
    if (!merges && !cleared.isEmpty()) {
      throw FormatOptions.refused(
          FormatOptions.DELETE_CLEARS, "is given; expected it only with write-mode=merge");
    }
    List<String> nullable =
        schema.columns().stream()
            .filter(TableColumn::nullable)
            .map(TableColumn::name)
            .filter(schema.fieldNames()::contains)
            .toList();
    if (!cleared.equals(List.of(FormatOptions.WHOLE_RECORD)) && !nullable.containsAll(cleared)) {
      throw FormatOptions.refused(
          FormatOptions.DELETE_CLEARS,
          "is " + cleared + "; expected * or some of the nullable columns " + nullable);
    }
  }

  /** The change that a delete stands for. */
  public Mutation of(Mutation.Delete delete) {
    if (!merges || cleared.equals(List.of(FormatOptions.WHOLE_RECORD))) {
      return delete;
    }
    if (cleared.isEmpty()) {
      throw Refusal.of(
          ("a delete among merges; expected the option %s with the columns that this topic writes,"
                  + " or with * if it deletes the whole record")
              .formatted(FormatOptions.DELETE_CLEARS));
    }
    Map<String, Object> version = version(delete);
    Set<String> removed = new HashSet<>(cleared);
    removed.removeAll(version.keySet());
    return new Mutation.Patch(
        new VectorRecord(delete.id(), Map.of(), version), removed, Condition.NONE);
  }

  /** The version of a delete as an attribute, so that a late one spares newer values. */
  private Map<String, Object> version(Mutation.Delete delete) {
    if (delete.version().isEmpty()) {
      return Map.of();
    }
    String column = schema.versionField().orElseThrow();
    long number = delete.version().getAsLong();
    if (schema.attribute(column).type() == ScalarType.TIMESTAMP) {
      return Map.of(column, Timestamps.ofMicros(number));
    }
    return schema.attribute(column).type() == ScalarType.INT32
        ? Map.of(column, Math.toIntExact(number))
        : Map.of(column, number);
  }
}
