package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * Collects the field names of rows from which a converter has dropped unknown fields, and stops the
 * job if one of those is the new name of a column that it writes. That column would lose its
 * values. Thread safe.
 */
final class UnknownFields {
  private final Target target;
  private final WriterSchema schema;
  private final Set<Set<?>> unchecked = ConcurrentHashMap.newKeySet();

  UnknownFields(Target target, WriterSchema schema) {
    this.target = target;
    this.schema = schema;
  }

  void note(Set<?> fields) {
    if (!unchecked.contains(fields)) {
      unchecked.add(new HashSet<>(fields));
    }
  }

  /** Waits for a check that is under way. */
  synchronized boolean isChecked() {
    return unchecked.isEmpty();
  }

  /** Asks the node after the rows were read, so that it knows of any rename before them. */
  synchronized void check(RemoteCollection collection) {
    List<Set<?>> rows = List.copyOf(unchecked);
    // First, so that a row which is read meanwhile waits for the next check.
    rows.forEach(unchecked::remove);
    try {
      if (!rows.isEmpty()) {
        schema.renamesIn(collection.reopen()).forEach(rename -> requireFormerName(rename, rows));
      }
    } catch (RuntimeException e) {
      unchecked.addAll(rows);
      throw e;
    }
  }

  private void requireFormerName(WriterSchema.Rename rename, List<Set<?>> rows) {
    if (rows.stream().anyMatch(row -> has(row, rename.to()) && !has(row, rename.from()))) {
      String message =
          ("Cannot write field '%1$s': it is the new name of '%2$s' in %3$s, and this job knows only"
                  + " the former. Restore the job from its last checkpoint with another"
                  + " 'sink.schema-tag', and with 'format.rename.%2$s' = '%1$s' for older messages")
              .formatted(rename.to(), rename.from(), target);
      throw new SuppressRestartsException(
          new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
    }
  }

  private static boolean has(Set<?> row, String name) {
    return row.stream().anyMatch(field -> name.equalsIgnoreCase(String.valueOf(field)));
  }
}
