package io.vicinal.formats;

import java.util.HashMap;
import java.util.Map;

/**
 * Tells an at-least-once reader which updates it repeats after a restart. The record of a repeated
 * update may be absent only because the reader has already written the row's later delete.
 *
 * <p>For each partition, the collection keeps the offset below which {@link AbsentRecords} has
 * checked the updates. The reader stores that offset before it sends any later change.
 *
 * <p>A refused update must be refused again after a restart. The collection therefore also keeps
 * the offset of a refusal, which another subtask of the same partition may have passed. The checked
 * offset then stands still until the next checkpoint has made the dead letters durable.
 */
final class CheckedOffsets {
  private record Name(String topic, int partition) {}

  private final KeyEvidence facts;
  private final Map<Name, Partition> partitions = new HashMap<>();

  CheckedOffsets(KeyEvidence facts) {
    this.facts = facts;
  }

  /** Returns the partition of a message. The first call reads what earlier runs have stored. */
  Partition of(Message message) {
    return partitions.computeIfAbsent(
        new Name(message.topic(), message.partition()), Partition::new);
  }

  /** Stores the offsets that have advanced. */
  void store() {
    partitions.values().forEach(Partition::store);
  }

  /** Notes that the dead letters of all refused updates are durable. */
  void checkpointed() {
    partitions.values().forEach(partition -> partition.hasRefusal = false);
  }

  /** Each offset here is that of a message plus one, so that 0 stands for none. */
  final class Partition {
    private final String checkedFact;
    private final String refusedFact;
    private final long checkedEarlier;
    private final long refusedEarlier;
    private long checked;
    private long stored;
    private boolean hasRefusal;

    private Partition(Name name) {
      String place = " in partition " + name.partition() + " of topic " + name.topic();
      this.checkedFact = "updates were checked" + place;
      this.refusedFact = "an update was refused" + place;
      this.checkedEarlier = facts.count(checkedFact);
      this.refusedEarlier = facts.count(refusedFact);
      this.stored = checkedEarlier;
    }

    /** Whether an earlier run has passed the update at this offset. */
    boolean repeats(long offset) {
      return offset >= 0 && offset < checkedEarlier && offset + 1 != refusedEarlier;
    }

    void passed(long offset) {
      if (!hasRefusal) {
        checked = Math.max(checked, offset + 1);
      }
    }

    void refused(long offset) {
      if (!hasRefusal && offset >= 0) {
        facts.raise(refusedFact, offset + 1);
      }
      hasRefusal = true;
    }

    private void store() {
      if (checked > stored) {
        facts.raise(checkedFact, checked);
        stored = checked;
      }
    }
  }
}
