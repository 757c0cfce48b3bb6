package io.vicinal.testkit;

import io.vicinal.api.ChangeType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A row of a collection's changes.
 *
 * @param type what has happened
 * @param record as it was before, or is afterwards
 */
public record RecordChange(ChangeType type, VectorRecord record) {
  /** The changes that lead from some records to others, by their definition. */
  public static List<RecordChange> between(
      Map<RecordId, VectorRecord> before, Map<RecordId, VectorRecord> after) {
    List<RecordChange> changes = new ArrayList<>();
    for (VectorRecord record : after.values()) {
      VectorRecord former = before.get(record.id());
      if (former == null) {
        changes.add(new RecordChange(ChangeType.INSERT, record));
      } else if (!former.equals(record)) {
        changes.add(new RecordChange(ChangeType.UPDATE_PREIMAGE, former));
        changes.add(new RecordChange(ChangeType.UPDATE_POSTIMAGE, record));
      }
    }
    before.values().stream()
        .filter(record -> !after.containsKey(record.id()))
        .forEach(record -> changes.add(new RecordChange(ChangeType.DELETE, record)));
    return changes;
  }
}
