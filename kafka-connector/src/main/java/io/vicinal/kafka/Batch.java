package io.vicinal.kafka;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.kafka.documents.ChunkCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a range of offsets of one partition, in their order. Once it is sealed it takes
 * no message, and once it is staged it does not change: a commit that is repeated must say what the
 * first one may have said.
 */
final class Batch<M> {
  private final long from;
  private long next;
  private int messages;
  private int deadLetters;
  private long begun;
  private OptionalLong firstSkipped = OptionalLong.empty();
  private OptionalLong oldestTimestamp = OptionalLong.empty();
  private boolean sealed;
  private CommitMode mode = CommitMode.APPEND;

  /** That of all its changes; none while it has only deletes, which fit every schema. */
  private @Nullable KnownSchema schema;

  /** What has made {@link #changes}; both are null until a message stands for a change. */
  private @Nullable Supplier<Changes> kind;

  private @Nullable Changes changes;

  /** The message of each change, by its number, if an endpoint may yet refuse its text. */
  private final List<Arrival<M>> arrivals = new ArrayList<>();

  Batch(long from) {
    this.from = from;
    this.next = from;
  }

  /** Whether a change can join those that it has. */
  boolean takes(SchemaChoice.Choice change) {
    return (kind == null || kind.equals(change.kind()))
        && (schema == null || isDelete(change) || schema.hasIdOf(change.schema()));
  }

  private static boolean isDelete(SchemaChoice.Choice change) {
    return change.decoded().change().change() instanceof Mutation.Delete;
  }

  /** The handle that writes its changes. */
  RemoteCollection writer(RemoteCollection current) {
    return schema == null ? current : schema.in(current);
  }

  /** Fails as {@link Changes#add} does. */
  void add(Arrival<M> arrival, SchemaChoice.Choice change, long now) {
    Changes grown = changes == null ? change.kind().get() : changes;
    grown.add(change.decoded());
    changes = grown;
    kind = change.kind();
    messages++;
    if (grown.embeds()) {
      arrivals.add(arrival);
    }
    cover(arrival, now);
    if (!isDelete(change)) {
      schema = change.schema();
    }
    if (arrival.timestamp() >= 0 && arrival.timestamp() < oldestTimestamp.orElse(Long.MAX_VALUE)) {
      oldestTimestamp = OptionalLong.of(arrival.timestamp());
    }
  }

  /** Takes a truncate as its only message, since later patches build on what is committed. */
  void addTruncate(Arrival<?> arrival, long now) {
    mode = CommitMode.REPLACE;
    messages++;
    cover(arrival, now);
    seal();
  }

  CommitMode mode() {
    return mode;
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

  /** See {@link Changes#complete}. */
  boolean complete(Turn turn) {
    return changes == null || changes.complete(turn);
  }

  /** See {@link Changes#refusals}. */
  SortedMap<Integer, VicinalException> refusals() {
    return changes == null ? Collections.emptySortedMap() : changes.refusals();
  }

  /** The message of one of the {@link #refusals}. */
  Arrival<M> arrival(int number) {
    return arrivals.get(number);
  }

  /** Counts changes as dead letters and drops them, or else stays as it was. */
  void setAside(Set<Integer> numbers) {
    Objects.requireNonNull(changes).leaveOut(numbers::contains);
    messages -= numbers.size();
    deadLetters += numbers.size();
  }

  /** Drops a change and all that follows its offset, or else stays as it was. */
  void endBefore(int number) {
    Objects.requireNonNull(changes).leaveOut(each -> each >= number);
    next = arrivals.get(number).offset();
    messages = Math.max(0, messages - (arrivals.size() - number));
    arrivals.subList(number, arrivals.size()).clear();
    sealed = true;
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
    return messages + deadLetters >= limits.rows()
        || (changes != null && changes.isFull(limits.bytes()));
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
    return changes == null ? List.of() : changes.mutations();
  }

  Committed summary(TopicPartition partition) {
    ChunkCounts chunks = changes == null ? ChunkCounts.NONE : changes.chunkCounts();
    return new Committed(
        partition, messages, deadLetters, chunks.embedded(), chunks.reused(), oldestTimestamp);
  }
}
