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

  private record Write(String topic, int partition, Instant deadline) {}

  /** The oldest comes first. */
  private final Map<RecordId, Write> writes = new LinkedHashMap<>();

  private boolean complete = true;

  void add(RecordId id, Message origin, Instant deadline) {
    writes.remove(id);
    writes.put(id, new Write(origin.topic(), origin.partition(), deadline));
    if (writes.size() > LIMIT) {
      writes.remove(writes.keySet().iterator().next());
      complete = false;
    }
  }

  /** When the record expires; empty if no write of it is known to be pending. */
  Optional<Instant> deadline(RecordId id) {
    return Optional.ofNullable(writes.get(id)).map(Write::deadline);
  }

  /** Whether no pending write was forgotten. */
  boolean isComplete() {
    return complete;
  }

  void remove(String topic, int partition) {
    writes.values().removeIf(each -> each.partition() == partition && each.topic().equals(topic));
    complete |= writes.isEmpty();
  }

  void clear() {
    writes.clear();
    complete = true;
  }
}
