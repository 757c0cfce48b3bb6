package io.vicinal.flink.cdc;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.cdc.ChangeJournal.Entry;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.RetryingClient;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * Keeps the {@link ChangeJournal}s of a subtask's collections at the position of its stream. For
 * the task's thread.
 */
final class Replay {
  private final Destination destination;

  /** The checkpoint that the subtask was restored from; 0 if there is none. */
  private final long restored;

  /** Whether Flink has restarted this subtask within its job. */
  private final boolean failedOver;

  private long lastCheckpoint;

  Replay(Destination destination, WriterInitContext task) {
    this.destination = destination;
    this.restored = task.getRestoredCheckpointId().orElse(0);
    this.failedOver = task.getTaskInfo().getAttemptNumber() > 0;
    this.lastCheckpoint = restored;
  }

  void passed(long checkpoint) {
    lastCheckpoint = checkpoint;
  }

  /** Makes the changes pending that followed the restored checkpoint, and returns them. */
  List<Entry> rewind(String name) throws InterruptedException {
    try {
      return update(name, journal -> journal.rewound(restored, name)).pending();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      // Its watch, or the first row, reports that.
      return List.of();
    }
  }

  /**
   * Begins a table, unless its rows cannot be trusted.
   *
   * <p>After the failure of a task, Flink does not take Flink CDC's coordinator back to the
   * checkpoint. That then announces its latest schema, skips the replayed events, and converts the
   * replayed rows by name, which empties a renamed column. Only a drop is harmless.
   *
   * @param asAtCheckpoint whether the announced schema is known to be the one in the writer's state
   */
  void begin(TableId table, Schema announced, boolean asAtCheckpoint) throws InterruptedException {
    String name = Destination.collection(table);
    List<Entry> pending = rewind(name);
    if (!failedOver || asAtCheckpoint) {
      return;
    }
    for (Entry entry : pending) {
      if (!entry.renamed().isEmpty()
          || !Collections.disjoint(entry.dropped(), announced.getColumnNames())) {
        String message =
            ("Cannot restart table %s within its job: Flink CDC would replay the rows from before"
                    + " %s in a later schema. Nothing is lost: resume the job from its latest"
                    + " checkpoint, or without state if it has none")
                .formatted(table, entry);
        throw new SuppressRestartsException(
            new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
      }
    }
    for (Entry drop : pending) {
      update(name, journal -> journal.settled(drop, lastCheckpoint));
    }
  }

  /** Notes that the stream has passed an event. */
  void settle(SchemaChangeEvent event) throws InterruptedException {
    String name = Destination.collection(event.tableId());
    for (Entry next : update(name, journal -> journal).pending().stream().limit(1).toList()) {
      if (next.isOf(event)) {
        update(name, journal -> journal.settled(next, lastCheckpoint));
      }
    }
  }

  /** The state of a writer that is to begin before a pending change; none if none is pending. */
  Optional<KnownCollection> beforePending(String name, String tag) throws InterruptedException {
    ChangeJournal journal = update(name, same -> same);
    return journal.pending().stream()
        .findFirst()
        .map(next ->
            new KnownCollection(
                name, UUID.fromString(journal.uuid()), OptionalInt.of(next.schemaId()), tag));
  }

  private ChangeJournal update(String name, UnaryOperator<ChangeJournal> edit)
      throws InterruptedException {
    try (RetryingClient calls = destination.calls(name, null)) {
      return calls.callDatabase(database -> ChangeJournal.update(database, name, edit));
    }
  }
}
