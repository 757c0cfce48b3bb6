package io.vicinal.formats;

import io.vicinal.api.RecordId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Remembers the records that a reader has decoded, and that its collection may not show yet. */
final class PendingRecords {
  /** About 10 MB. An exactly-once Flink sink never learns of its commits, and stays at this. */
  static final int LIMIT = 50_000;

  /**
   * The latest write of a record.
   *
   * @param deadline when the record expires
   * @param round how often {@link #seal} was called before it
   */
  private record Write(String topic, int partition, long offset, Instant deadline, long round) {
    boolean isOf(String otherTopic, int otherPartition) {
      return partition == otherPartition && topic.equals(otherTopic);
    }
  }

  /** The oldest comes first. */
  private final Map<RecordId, Write> writes = new LinkedHashMap<>();

  private boolean complete = true;
  private long round;

  void add(RecordId id, Message origin, Instant deadline) {
    writes.remove(id);
    writes.put(id, new Write(origin.topic(), origin.partition(), origin.offset(), deadline, round));
    if (writes.size() > LIMIT) {
      writes.remove(writes.keySet().iterator().next());
      complete = false;
    }
  }

  /** When the record expires; empty if no write of it is known to be pending. */
  Optional<Instant> deadline(RecordId id, Message next) {
    return before(id, next).map(Write::deadline);
  }

  /** Whether a write of the record is pending in the transaction that a message will join. */
  boolean sharesTransaction(RecordId id, Message next) {
    return before(id, next)
        .filter(write -> write.round() == round && write.isOf(next.topic(), next.partition()))
        .isPresent();
  }

  /** A reader that has gone back may have noted later messages. */
  private Optional<Write> before(RecordId id, Message next) {
    return Optional.ofNullable(writes.get(id))
        .filter(
            write ->
                !write.isOf(next.topic(), next.partition()) || write.offset() <= next.offset());
  }

  /** Later writes are in another transaction. */
  void seal() {
    round++;
  }

  /** Whether no pending write was forgotten. */
  boolean isComplete() {
    return complete;
  }

  void removeBelow(String topic, int partition, long offset) {
    writes.values().removeIf(each -> each.isOf(topic, partition) && each.offset() < offset);
    complete |= writes.isEmpty();
  }

  void clear() {
    writes.clear();
    complete = true;
  }
}
