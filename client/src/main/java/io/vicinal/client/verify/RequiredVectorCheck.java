package io.vicinal.client.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Refuses a repair that would leave a required vector empty, because its row has no text. Such a
 * row fits only a record that has no text either, and so keeps its own vector. All rows must pass
 * before the first is written. For one thread.
 */
public final class RequiredVectorCheck {
  private static final int BATCH_RECORDS = 256;

  private final VectorCollection collection;
  private final CollectionSchema schema;
  private final ComparedColumns columns;

  /** The unchecked ids of the rows without a text, by required vector field. */
  private final Map<String, List<RecordId>> pending = new HashMap<>();

  public RequiredVectorCheck(VectorCollection collection, ComparedColumns columns) {
    this.collection = collection;
    this.schema = collection.schema();
    this.columns = columns;
    requiredFields(schema, columns).forEach(field -> pending.put(field, new ArrayList<>()));
  }

  /** Whether a repair embeds any required vector. */
  public static boolean isNeeded(CollectionSchema schema, ComparedColumns columns) {
    return !requiredFields(schema, columns).isEmpty();
  }

  private static List<String> requiredFields(CollectionSchema schema, ComparedColumns columns) {
    return columns.texts().keySet().stream()
        .filter(field -> !schema.vectorField(field).nullable())
        .toList();
  }

  /** Adds a row that the repair will write. */
  public void add(VectorRecord row) {
    pending.forEach((field, ids) -> {
      if (columns.text(schema, field, row).isEmpty()) {
        ids.add(row.id());
      }
      if (ids.size() == BATCH_RECORDS) {
        check(field, ids);
      }
    });
  }

  /** Checks the last rows. */
  public void finish() {
    pending.forEach(this::check);
  }

  private void check(String field, List<RecordId> ids) {
    if (ids.isEmpty()) {
      return;
    }
    String column = Objects.requireNonNull(columns.texts().get(field));
    Set<RecordId> keepingVector =
        collection.get(ids, Projection.of(column)).stream()
            .filter(record -> columns.text(schema, field, record).isEmpty())
            .map(VectorRecord::id)
            .collect(Collectors.toSet());
    ids.removeAll(keepingVector);
    if (!ids.isEmpty()) {
      throw RepairGuard.refusal(
          collection.name(),
          ("the row %s has no '%s' to embed, and the vector '%s' is not nullable. Give the row a"
                  + " text, or add the vectors to the source")
              .formatted(Printable.of(ids.get(0).toString()), column, field));
    }
  }
}
