package io.vicinal.kafka.batch;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Committed;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.documents.ChunkCounts;
import io.vicinal.kafka.options.BatchLimits;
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
 * Collects the changes for a range of offsets of one partition, in offset order. A sealed batch
 * takes no further message. A staged batch never changes, because a retried commit must equal the
 * first attempt.
 */
public final class Batch<M> {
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

  /** Creates an empty batch that starts at an offset. */
  public Batch(long from) {
    this.from = from;
    this.next = from;
  }

  /** Whether a change can join those that it has. */
  public boolean takes(SchemaChoice.Choice change) {
    return (kind == null || kind.equals(change.kind()))
        && (schema == null || isDelete(change) || schema.hasIdOf(change.schema()));
  }

  private static boolean isDelete(SchemaChoice.Choice change) {
    return change.decoded().change().change() instanceof Mutation.Delete;
  }

  /** The handle that writes its changes. */
  public RemoteCollection writer(RemoteCollection current) {
    return schema == null || changes == null
        ? current
        : schema.in(current).withModels(changes.models(schema.columns()));
  }

  /** Fails as {@link Changes#add} does. */
  public void add(Arrival<M> arrival, SchemaChoice.Choice change, long now) {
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
  public void addTruncate(Arrival<?> arrival, long now) {
    mode = CommitMode.REPLACE;
    messages++;
    cover(arrival, now);
    seal();
  }

  /** Returns the mode in which the batch is committed. */
  public CommitMode mode() {
    return mode;
  }

  /** Covers the offset of a refused message. */
  public void addDeadLetter(Arrival<?> arrival, long now) {
    cover(arrival, now);
    deadLetters++;
  }

  /** Takes the offset of a message, which is all that one without a change leaves. */
  public void cover(Arrival<?> arrival, long now) {
    skipTo(arrival.offset(), now);
    next++;
  }

  /** Passes offsets at which no message came: compacted, aborted, filtered, or lost. */
  public void skipTo(long offset, long now) {
    if (isEmpty()) {
      begun = now;
    }
    if (offset > next && firstSkipped.isEmpty()) {
      firstSkipped = OptionalLong.of(next);
    }
    next = offset;
  }

  /** See {@link Changes#complete}. */
  public boolean complete(Turn turn) {
    return changes == null || changes.complete(turn);
  }

  /** See {@link Changes#refusals}. */
  public SortedMap<Integer, VicinalException> refusals() {
    return changes == null ? Collections.emptySortedMap() : changes.refusals();
  }

  /** The message of one of the {@link #refusals}. */
  public Arrival<M> arrival(int number) {
    return arrivals.get(number);
  }

  /** Counts changes as dead letters and drops them, or else stays as it was. */
  public void setAside(Set<Integer> numbers) {
    Objects.requireNonNull(changes).leaveOut(numbers::contains);
    messages -= numbers.size();
    deadLetters += numbers.size();
  }

  /** Drops a change and all that follows its offset, or else stays as it was. */
  public void endBefore(int number) {
    Objects.requireNonNull(changes).leaveOut(each -> each >= number);
    next = arrivals.get(number).offset();
    messages = Math.max(0, messages - (arrivals.size() - number));
    arrivals.subList(number, arrivals.size()).clear();
    sealed = true;
  }

  /** Closes the batch to further messages. */
  public void seal() {
    sealed = true;
  }

  /** Returns whether the batch is closed to further messages. */
  public boolean isSealed() {
    return sealed;
  }

  /** Returns whether the batch covers no offset. */
  public boolean isEmpty() {
    return next == from;
  }

  /** Returns whether the batch has reached the limit of rows or bytes. */
  public boolean isFull(BatchLimits limits) {
    return messages + deadLetters >= limits.rows()
        || (changes != null && changes.isFull(limits.bytes()));
  }

  /** Returns whether the batch is not empty and has reached an age. */
  public boolean isAsOldAs(Duration age, long now) {
    return !isEmpty() && Duration.ofNanos(now - begun).compareTo(age) >= 0;
  }

  /** The offset behind its last one. */
  public long next() {
    return next;
  }

  /** Returns the first offset in the range for which no message arrived. */
  public OptionalLong firstSkipped() {
    return firstSkipped;
  }

  /** Returns the mutations to stage. */
  public List<Mutation> changes() {
    return changes == null ? List.of() : changes.mutations();
  }

  /** Returns the counts to report after the commit. */
  public Committed summary(TopicPartition partition) {
    ChunkCounts chunks = changes == null ? ChunkCounts.NONE : changes.chunkCounts();
    return new Committed(
        partition, messages, deadLetters, chunks.embedded(), chunks.reused(), oldestTimestamp);
  }
}
