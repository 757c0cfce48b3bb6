package io.vicinal.kafka;

import io.vicinal.api.Mutation;
import io.vicinal.client.RemoteCollection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a range of offsets of one partition, in their order. Once it is sealed it does
 * not change: a commit that is repeated must say what the first one may have said.
 */
final class Batch {
  private final List<Mutation> changes = new ArrayList<>();

  /** The changes behind those, until {@link #embed} is called. */
  private final List<Unembedded> unembedded = new ArrayList<>();

  private final long from;
  private long next;
  private long bytes;
  private int deadLetters;
  private long begun;
  private OptionalLong firstSkipped = OptionalLong.empty();
  private OptionalLong oldestTimestamp = OptionalLong.empty();
  private boolean sealed;

  /** That of all its changes; none while it has only deletes, which fit every schema. */
  private @Nullable KnownSchema schema;

  Batch(long from) {
    this.from = from;
    this.next = from;
  }

  /** Whether a change can join those that it has. */
  boolean takes(SchemaChoice.Choice change) {
    return schema == null || isDelete(change) || schema.hasIdOf(change.schema());
  }

  private static boolean isDelete(SchemaChoice.Choice change) {
    return change.decoded().change().change() instanceof Mutation.Delete;
  }

  /** The handle that writes its changes. */
  RemoteCollection writer(RemoteCollection current) {
    return schema == null ? current : schema.in(current);
  }

  void add(Arrival<?> arrival, SchemaChoice.Choice change, long now) {
    cover(arrival, now);
    unembedded.add(change.decoded().change());
    bytes += change.decoded().bytes();
    if (!isDelete(change)) {
      schema = change.schema();
    }
    if (arrival.timestamp() >= 0 && arrival.timestamp() < oldestTimestamp.orElse(Long.MAX_VALUE)) {
      oldestTimestamp = OptionalLong.of(arrival.timestamp());
    }
  }

  void addDeadLetter(Arrival<?> arrival, long now) {
    cover(arrival, now);
    deadLetters++;
  }

  /** Takes the offset of a message, which is all that one without a change leaves. */
  void cover(Arrival<?> arrival, long now) {
    skipTo(arrival.offset(), now);
    next++;
  }

  /** Passes offsets at which no message came: compacted, aborted, filtered, or lost. */
  void skipTo(long offset, long now) {
    if (isEmpty()) {
      begun = now;
    }
    if (offset > next && firstSkipped.isEmpty()) {
      firstSkipped = OptionalLong.of(next);
    }
    next = offset;
  }

  /** Gives the changes the vectors that they lack. A failure keeps those that it has by then. */
  void embed(Embedding embedding) {
    while (!unembedded.isEmpty()) {
      List<Unembedded> some = unembedded.subList(0, embedding.changesPerCall(unembedded.size()));
      changes.addAll(embedding.complete(some));
      some.clear();
    }
  }

  void seal() {
    sealed = true;
  }

  boolean isSealed() {
    return sealed;
  }

  boolean isEmpty() {
    return next == from;
  }

  boolean isFull(BatchLimits limits) {
    return changes.size() + unembedded.size() + deadLetters >= limits.rows()
        || bytes >= limits.bytes();
  }

  boolean isAsOldAs(Duration age, long now) {
    return !isEmpty() && Duration.ofNanos(now - begun).compareTo(age) >= 0;
  }

  /** The offset behind its last one. */
  long next() {
    return next;
  }

  OptionalLong firstSkipped() {
    return firstSkipped;
  }

  List<Mutation> changes() {
    return changes;
  }

  Committed summary(TopicPartition partition) {
    return new Committed(partition, changes.size(), deadLetters, oldestTimestamp);
  }
}
