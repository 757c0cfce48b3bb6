package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which merges a collection takes. The rules do not look at the records, so a merge that
 * passes them cannot fail when it is applied, whichever stream comes first (decision 0105).
 */
public final class MergeRules {
  private MergeRules() {}

  /**
   * Refuses a merge that has an {@link #obstacle}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public static void check(CollectionSchema schema, RecordId id, Collection<String> fields) {
    Optional<String> obstacle = obstacle(schema, fields);
    if (obstacle.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD, "Cannot merge record " + id + ": " + obstacle.get());
    }
  }

  /** Why merges of these fields are refused, with the remedy; empty if they are not. */
  public static Optional<String> obstacle(CollectionSchema schema, Collection<String> fields) {
    if (schema.hasMutablePartitionKey()) {
      return Optional.of(
          ("the partition key '%s' is outside the primary key, so no shard can tell that a record"
                  + " is new; use upserts and patches, or a primary key with that column")
              .formatted(schema.partitionKey().orElseThrow()));
    }
    List<String> lacking =
        Stream.<TableColumn>concat(schema.vectorFields().stream(), schema.attributes().stream())
            .filter(column -> !column.nullable())
            .map(TableColumn::name)
            .filter(name -> !fields.contains(name) && !schema.key().names().contains(name))
            .toList();
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("a new record would lack the required columns %s; write them too, create them as"
                    + " nullable, or patch existing records")
                .formatted(lacking));
  }
}
