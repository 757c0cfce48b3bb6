package io.vicinal.kafka;

import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.formats.deadletter.DeadLetters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers the messages of a claimed partition, decodes them into a batch, and commits it. A failure
 * leaves each where it is, for the next attempt.
 */
final class PartitionPipeline<M> {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionPipeline.class);

  private final TopicPartition partition;
  private final PartitionWriter writer;
  private final Destination destination;
  private final Feed<M> feed;
  private final Embedding embedding;
  private final BatchLimits limits;
  private final Queue<Arrival<M>> waiting = new ArrayDeque<>();
  private final DeadLetters<Arrival<M>> deadLetters;
  private Batch batch;

  /** All messages below this offset have come. */
  private long received;

  /** During a {@link Survey}, messages are dropped, and the batch is empty. */
  private boolean studying;

  /** The message at the stored offset, if it is the reason for the survey. */
  private @Nullable UndecidedTombstone undecided;

  PartitionPipeline(
      TopicPartition partition,
      PartitionWriter writer,
      Destination destination,
      Feed<M> feed,
      Embedding embedding,
      BatchLimits limits,
      RefusalLog log) {
    this.partition = partition;
    this.writer = writer;
    this.destination = destination;
    this.feed = feed;
    this.embedding = embedding;
    this.limits = limits;
    this.deadLetters = new DeadLetters<>(feed, log::refused);
    this.batch = new Batch(writer.stored());
    this.received = writer.stored();
  }

  void add(Arrival<M> arrival) {
    reached(arrival.offset());
    received++;
    waiting.add(arrival);
  }

  /** A consumer goes back by itself when the log that it was reading has been cut. */
  void reached(long offset) {
    if (offset < received) {
      throw Continuity.gap(
          partition, "the partition went back from offset %d to %d".formatted(received, offset));
    }
    if (offset > received && !studying) {
      feed.skipped(partition, received, offset);
    }
    received = offset;
  }

  long stored() {
    return writer.stored();
  }

  /** See {@link PartitionWriter#verify}. */
  void verify() {
    writer.verify(destination.collection());
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether more messages would only pile up. */
  boolean isBlocked() {
    return hasWaiting() || batch.isSealed();
  }

  /** Decodes all that waits, and commits the batches that fill up. */
  void decode(SchemaChoice<M> decoding, long now) {
    while (hasWaiting()) {
      if (batch.isSealed() || batch.isFull(limits)) {
        commit();
      }
      if (studying) {
        decoding.study(waiting.element());
      } else {
        take(waiting.element(), decoding, now);
      }
      waiting.remove();
    }
    // Not left to the commit: the time between two polls then depends on one poll alone.
    batch.embed(embedding);
  }

  /** Commits the batch if it is full or of that age. Nothing must wait. */
  void commitIfDue(Duration age, long now) {
    if (batch.isSealed()) {
      commit();
    }
    if (studying) {
      return;
    }
    // Retries what an endpoint has failed, or this attempt would pass for the end of the outage.
    batch.embed(embedding);
    batch.skipTo(received, now);
    if (batch.isFull(limits) || batch.isAsOldAs(age, now)) {
      commit();
    }
  }

  String topic() {
    return partition.topic();
  }

  long received() {
    return received;
  }

  /** Asks for the first offset that retention has left. */
  long beginning() {
    return writer.beginning();
  }

  Optional<UndecidedTombstone> undecided() {
    return Optional.ofNullable(undecided);
  }

  /** Commits what it has decoded, and decodes further messages only for their evidence. */
  void beginStudy() {
    if (!batch.isEmpty()) {
      commit();
    }
    studying = true;
  }

  /** Goes on at the stored offset. */
  void endStudy() {
    studying = false;
    undecided = null;
    seek(stored());
  }

  void seek(long offset) {
    feed.seek(partition, offset);
    received = offset;
  }

  private void take(Arrival<M> arrival, SchemaChoice<M> decoding, long now) {
    Optional<SchemaChoice.Choice> change;
    try {
      change = decoding.decode(arrival);
    } catch (UndecidedTombstone e) {
      batch.skipTo(arrival.offset(), now);
      beginStudy();
      LOG.info("{}: looking for rows that show whether keys are ids", arrival.place());
      undecided = e;
      return;
    } catch (VicinalException e) {
      if (!Decoding.blamesMessage(e)) {
        throw e;
      }
      setAside(arrival, e);
      batch.addDeadLetter(arrival, now);
      return;
    }
    if (change.isPresent() && !batch.takes(change.get())) {
      commit();
    }
    change.ifPresentOrElse(
        found -> batch.add(arrival, found, now), () -> batch.cover(arrival, now));
  }

  /** If the message stops the partition, it stops right there: all before it are stored. */
  private void setAside(Arrival<M> arrival, VicinalException reason) {
    try {
      deadLetters.send(arrival, arrival.place(), reason);
    } catch (RuntimeException refusal) {
      if (!batch.isEmpty()) {
        commit();
      }
      throw refusal;
    }
  }

  private void commit() {
    batch.embed(embedding);
    batch.seal();
    writer.commit(destination.collection(), batch, deadLetters);
    feed.progress().committed(batch.summary(partition));
    batch = new Batch(batch.next());
  }
}
