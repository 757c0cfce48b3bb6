package io.vicinal.kafka;

import io.vicinal.api.VicinalException;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.formats.deadletter.DeadLetters;
import io.vicinal.kafka.batch.Batch;
import io.vicinal.kafka.batch.Decoding;
import io.vicinal.kafka.batch.SchemaChoice;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.offsets.Continuity;
import io.vicinal.kafka.offsets.PartitionWriter;
import io.vicinal.kafka.options.BatchLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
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
  private final Target<M> target;
  private final Feed<M> feed;
  private final BatchLimits limits;
  private final Queue<Arrival<M>> waiting = new ArrayDeque<>();
  private final DeadLetters<Arrival<M>> deadLetters;
  private Batch<M> batch;

  /** All messages below this offset have come. */
  private long received;

  /** During a {@link LookbackScan}, messages are dropped, and the batch takes none. */
  private boolean lookingBack;

  /** The message at the stored offset, if it is the reason for the lookback scan. */
  private @Nullable UndecidedTombstone undecided;

  PartitionPipeline(
      TopicPartition partition,
      PartitionWriter writer,
      Target<M> target,
      Feed<M> feed,
      BatchLimits limits,
      RefusalLog log) {
    this.partition = partition;
    this.writer = writer;
    this.target = target;
    this.feed = feed;
    this.limits = limits;
    this.deadLetters = new DeadLetters<>(feed, log::refused);
    this.batch = new Batch<>(writer.stored());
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
    if (offset > received && !lookingBack) {
      feed.skipped(partition, received, offset);
    }
    received = offset;
  }

  long stored() {
    return writer.stored();
  }

  /** See {@link PartitionWriter#verify}. */
  void verify() {
    writer.verify(target.destination().collection());
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether more messages would only pile up. */
  boolean isBlocked() {
    return hasWaiting() || batch.isSealed();
  }

  /** Goes on with a commit that a failure or the end of a turn has left. */
  void finishCommit(Turn turn) {
    if (batch.isSealed()) {
      commit(turn);
    }
  }

  /** Decodes what waits, and commits the batches that fill up, until the turn ends. */
  void decode(SchemaChoice<M> decoding, Turn turn) {
    while (hasWaiting() && turn.hasTime()) {
      if ((batch.isSealed() || batch.isFull(limits)) && !commit(turn)) {
        return;
      }
      if (lookingBack) {
        decoding.collectEvidence(waiting.element());
      } else if (!take(waiting.element(), decoding, turn)) {
        return;
      }
      waiting.remove();
    }
  }

  /** Embeds what was decoded, and commits the batch if nothing waits and it is full or so old. */
  void commitIfDue(Duration age, Turn turn) {
    if (lookingBack || isBlocked()) {
      return;
    }
    // Not left to the commit: an attempt that skipped the endpoint would pass for the end of its
    // outage.
    if (!complete(turn)) {
      batch.seal();
      return;
    }
    batch.skipTo(received, turn.now());
    if (batch.isFull(limits) || batch.isAsOldAs(age, turn.now())) {
      commit(turn);
    }
  }

  /** Drops all that is not committed, and reads it again. The batch must not have been staged. */
  void rewind() {
    waiting.clear();
    batch = new Batch<>(stored());
    seek(stored());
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
  void beginLookback(Turn turn) {
    if (!batch.isEmpty()) {
      commit(turn);
    }
    lookingBack = true;
  }

  /** Whether the stored offset has yet to reach what it has decoded. */
  boolean isCommitting() {
    return batch.isSealed();
  }

  /** Goes on at the stored offset. */
  void endLookback() {
    lookingBack = false;
    undecided = null;
    seek(stored());
  }

  void seek(long offset) {
    feed.seek(partition, offset);
    received = offset;
  }

  /** Returns false if the message has to wait for a commit that the turn has no time for. */
  private boolean take(Arrival<M> arrival, SchemaChoice<M> decoding, Turn turn) {
    Optional<SchemaChoice.Choice> change;
    try {
      change = decoding.decode(arrival);
    } catch (UndecidedTombstone e) {
      batch.skipTo(arrival.offset(), turn.now());
      beginLookback(turn);
      LOG.info("{}: looking for rows that show whether keys are ids", arrival.place());
      undecided = e;
      return true;
    } catch (TruncatedTable e) {
      return truncate(arrival, e, turn);
    } catch (VicinalException e) {
      if (!Decoding.blamesMessage(e)) {
        throw e;
      }
      setAside(arrival, e, turn);
      return true;
    }
    if (change.isEmpty()) {
      batch.cover(arrival, turn.now());
    } else if (batch.takes(change.get()) || commit(turn)) {
      addToBatch(arrival, change.get(), turn);
    } else {
      return false;
    }
    return true;
  }

  /**
   * Commits the earlier messages, and then begins a batch that empties the collection, or stops.
   */
  private boolean truncate(Arrival<M> arrival, TruncatedTable truncate, Turn turn) {
    if (!batch.isEmpty() && !commit(turn)) {
      return false;
    }
    if (!truncate.isToBeApplied()) {
      throw truncate;
    }
    target.requireOnlySource(partition.topic(), truncate);
    batch.addTruncate(arrival, turn.now());
    LOG.warn("{}: the table was truncated; emptying its collection", arrival.place());
    return true;
  }

  private void addToBatch(Arrival<M> arrival, SchemaChoice.Choice change, Turn turn) {
    try {
      batch.add(arrival, change, turn.now());
    } catch (VicinalException e) {
      if (!Decoding.blamesMessage(e)) {
        throw e;
      }
      setAside(arrival, arrival.blamed(e), turn);
    }
  }

  /** If the message stops the partition, it stops right there: all before it are stored. */
  private void setAside(Arrival<M> arrival, VicinalException reason, Turn turn) {
    try {
      deadLetters.send(arrival, arrival.place(), reason);
    } catch (RuntimeException refusal) {
      if (!batch.isEmpty()) {
        commit(turn.unlimited());
      }
      throw refusal;
    }
    batch.addDeadLetter(arrival, turn.now());
  }

  /**
   * Embeds the batch's texts, and sets refused ones aside. Returns false if the turn ends first.
   */
  private boolean complete(Turn turn) {
    while (batch.complete(turn)) {
      SortedMap<Integer, VicinalException> refusals = batch.refusals();
      if (refusals.isEmpty()) {
        return true;
      }
      // The letters go first: a failure in between repeats them, and loses none.
      refusals.forEach((number, reason) -> setAsideFromBatch(number, reason, turn));
      batch.setAside(refusals.keySet());
    }
    return false;
  }

  /** As {@link #setAside}, of a message that the batch has taken already. */
  private void setAsideFromBatch(int number, VicinalException reason, Turn turn) {
    Arrival<M> arrival = batch.arrival(number);
    try {
      deadLetters.send(arrival, arrival.place(), arrival.blamed(reason));
    } catch (RuntimeException refusal) {
      batch.endBefore(number);
      // If the commit fails and is repeated, the dropped messages must come again.
      waiting.clear();
      seek(arrival.offset());
      if (batch.isEmpty()) {
        rewind();
      } else {
        commit(turn.unlimited());
      }
      throw refusal;
    }
  }

  /** Returns false if the turn ends before the batch has its vectors. It is sealed either way. */
  private boolean commit(Turn turn) {
    batch.seal();
    if (!complete(turn)) {
      return false;
    }
    writer.commit(target.destination().collection(), batch, deadLetters);
    target.committed(partition, batch.next());
    feed.progress().committed(batch.summary(partition));
    batch = new Batch<>(batch.next());
    return true;
  }
}
