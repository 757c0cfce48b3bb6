package io.vicinal.formats;

import io.vicinal.api.TransactionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells an at-least-once reader which updates it repeats after a restart. The record of a repeated
 * update may be absent only because the reader has already written the row's later delete.
 *
 * <p>For each partition, the collection keeps the offset below which {@link AbsentRecords} has
 * checked the updates, as the transaction number of a writer. The partition's one reader stores
 * that offset before it sends any later change.
 *
 * <p>A refused update must be refused again after a restart, so the offset then stands still until
 * a checkpoint has made the dead letters durable.
 */
final class CheckedOffsets {
  private static final String TRACKED = "a job has stored its checked offsets from its start";

  private record Name(String topic, int partition) {}

  private final KeyEvidence evidence;
  private final Map<Name, Partition> partitions = new HashMap<>();
  private boolean restored;

  CheckedOffsets(KeyEvidence evidence) {
    this.evidence = evidence;
  }

  void restored() {
    restored = true;
  }

  /** Notes a message, and returns its partition with what earlier runs have stored of it. */
  Partition of(Message message) {
    Partition partition =
        partitions.computeIfAbsent(new Name(message.topic(), message.partition()), this::open);
    partition.next = message.offset() + 1;
    return partition;
  }

  boolean isInUse() {
    return !partitions.isEmpty();
  }

  /** Whether a partition has updates left to repeat. */
  boolean isReplaying() {
    return partitions.values().stream().anyMatch(partition -> partition.next < partition.stored);
  }

  private Partition open(Name name) {
    if (!restored) {
      evidence.establish(TRACKED);
    }
    String fact = "checked in partition " + name.partition() + " of " + name.topic();
    String writer = KeyEvidence.stored(fact).name();
    long stored = evidence.ask(collection -> collection.lastCommitted(writer));
    // The checkpoint may be of a release that stored no offsets. Then any update may be repeated.
    boolean unknown = stored == 0 && evidence.cachedCount(TRACKED) == 0;
    return new Partition(writer, stored, unknown ? Long.MAX_VALUE : stored);
  }

  /** Stores the offsets that have advanced. */
  void store() {
    partitions.values().forEach(Partition::store);
  }

  /** Notes that the dead letters of all refused updates are durable. */
  void checkpointed() {
    partitions.values().forEach(partition -> partition.hasRefusal = false);
  }

  /** Holds the offsets of one partition. Each offset is that behind a message. */
  final class Partition {
    private final String writer;
    private final long checkedEarlier;
    private long next;
    private long checked;
    private long stored;
    private boolean hasRefusal;

    private Partition(String writer, long stored, long checkedEarlier) {
      this.writer = writer;
      this.stored = stored;
      this.checkedEarlier = checkedEarlier;
    }

    /** Whether an earlier run may have passed the update at this offset. */
    boolean repeats(long offset) {
      return offset < checkedEarlier;
    }

    void passed(long offset) {
      if (!hasRefusal) {
        checked = Math.max(checked, offset + 1);
      }
    }

    void refused() {
      hasRefusal = true;
    }

    private void store() {
      if (checked > stored) {
        TransactionId offset = new TransactionId(writer, checked);
        evidence.ask(collection -> collection.commit(offset, List.of()));
        stored = checked;
      }
    }
  }
}
