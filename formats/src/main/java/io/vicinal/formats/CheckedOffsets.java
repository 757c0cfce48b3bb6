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
 * a checkpoint has made the dead letters durable. A refusal below the stored offset is kept as a
 * fact.
 */
final class CheckedOffsets {
  private static final String TRACKED = "a job has stored its checked offsets from its start";

  private record Name(String topic, int partition) {}

  private final KeyEvidence evidence;
  private final Map<Name, Partition> partitions = new HashMap<>();
  private boolean inUse;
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
        partitions.computeIfAbsent(new Name(message.topic(), message.partition()), Partition::new);
    partition.next = message.offset() + 1;
    return partition;
  }

  /** Notes that a decoder tracks its offsets here. */
  void use() {
    inUse = true;
  }

  boolean isInUse() {
    return inUse;
  }

  /** Whether a partition has updates left to repeat. */
  boolean isReplaying(String topic, int number) {
    Partition partition = partitions.get(new Name(topic, number));
    return partition != null && partition.next < partition.stored;
  }

  /** Stores the offsets that have advanced. */
  void store() {
    partitions.values().forEach(Partition::store);
  }

  /** Notes that the dead letters of all refused updates are durable, and marks a new job. */
  void checkpointed() {
    if (inUse && !restored) {
      evidence.establish(TRACKED);
    }
    partitions.values().forEach(partition -> partition.hasRefusal = false);
  }

  /** Holds the offsets of one partition. Each offset is that behind a message. */
  final class Partition {
    private final String writer;
    private final String refusal;
    private final long checkedEarlier;
    private long next;
    private long checked;
    private long stored;
    private boolean hasRefusal;

    private Partition(Name name) {
      String place = " in partition " + name.partition() + " of " + name.topic();
      String own = KeyEvidence.stored("checked" + place).name();
      this.writer = own;
      this.refusal = "a repeated update was refused" + place;
      this.stored = evidence.ask(collection -> collection.lastCommitted(own));
      // The checkpoint may be of a release that stored no offsets. Then any update may be repeated.
      boolean unknown = restored && stored == 0 && evidence.cachedCount(TRACKED) == 0;
      this.checkedEarlier = unknown ? Long.MAX_VALUE : stored;
    }

    /** Whether an earlier run may have passed the update at this offset. */
    boolean repeats(long offset) {
      return offset < checkedEarlier && !wasRefused(offset);
    }

    private boolean wasRefused(long offset) {
      return offset >= 0 && evidence.cachedCount(refusal) == offset + 1;
    }

    void passed(long offset) {
      if (!hasRefusal) {
        checked = Math.max(checked, offset + 1);
      }
    }

    void refused(long offset) {
      if (!hasRefusal && offset >= 0 && offset < checkedEarlier) {
        evidence.raise(refusal, offset + 1);
      }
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
