package io.vicinal.formats;

import io.vicinal.api.RecordId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;

/** Remembers the records that a reader has decoded, and that its collection may not show yet. */
final class PendingRecords {
  /** About 10 MB. */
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

  /** The last round of which a write was forgotten while it was pending. */
  private OptionalLong forgotten = OptionalLong.empty();

  private long round;

  void add(RecordId id, Message origin, Instant deadline) {
    writes.remove(id);
    writes.put(id, new Write(origin.topic(), origin.partition(), origin.offset(), deadline, round));
    if (writes.size() > LIMIT) {
      Map.Entry<RecordId, Write> oldest = writes.entrySet().iterator().next();
      forgotten = OptionalLong.of(oldest.getValue().round());
      writes.remove(oldest.getKey());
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
        .filter(write ->
            !write.isOf(next.topic(), next.partition()) || write.offset() <= next.offset());
  }

  /** Ends a round, and returns its number. Later writes are in another transaction. */
  long seal() {
    return round++;
  }

  /** Whether writes were forgotten, or soon will be. */
  boolean isCrowded() {
    return forgotten.isPresent() || writes.size() > LIMIT / 2;
  }

  /** Forgets the writes of the rounds up to one, which the collection shows. */
  void removeThrough(long committed) {
    writes.values().removeIf(each -> each.round() <= committed);
    if (forgotten.orElse(committed) <= committed) {
      forgotten = OptionalLong.empty();
    }
  }

  /** Whether no pending write was forgotten. */
  boolean isComplete() {
    return forgotten.isEmpty();
  }

  void removeBelow(String topic, int partition, long offset) {
    writes.values().removeIf(each -> each.isOf(topic, partition) && each.offset() < offset);
    if (writes.isEmpty()) {
      clear();
    }
  }

  /** Notes that the collection shows all writes, but remembers those of some partitions. */
  void clearExcept(BiPredicate<String, Integer> kept) {
    writes.values().removeIf(each -> !kept.test(each.topic(), each.partition()));
    forgotten = OptionalLong.empty();
  }

  void clear() {
    writes.clear();
    forgotten = OptionalLong.empty();
  }
}
