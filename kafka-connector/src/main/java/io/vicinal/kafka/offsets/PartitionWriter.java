package io.vicinal.kafka.offsets;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.Retries;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.formats.deadletter.DeadLetters;
import io.vicinal.kafka.batch.Batch;
import io.vicinal.kafka.consumer.Arrival;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Commits the batches of a claimed partition, and checks that the stored offset skips no message.
 *
 * <p>The collection takes any number that is larger than the last, so continuity is for this class
 * to see to. A commit goes in this order:
 *
 * <ol>
 *   <li>The topic is still the one that was claimed, and has not lost what the batch skips. Both
 *       are asked after the messages were read, so the answers hold for the time of reading.
 *   <li>The changes are staged, even if there are none, and the dead letters become durable.
 *   <li>The collection still has the offset that the batch starts at.
 *   <li>The part is committed. A restore before 3 has shown there; one after it took the part.
 * </ol>
 */
public final class PartitionWriter {
  /** How long a part that a crash leaves behind takes up room. */
  private static final Duration KEEP = Duration.ofMinutes(5);

  private final Continuity continuity;
  private final TopicPartition partition;
  private final WriterClaim claim;
  private final WriterSession session;

  /** Of the batch whose commit failed, so that attempts do not pile up parts. */
  private @Nullable StagedPart staged;

  private PartitionWriter(Continuity continuity, WriterClaim claim, WriterSession session) {
    this.continuity = continuity;
    this.partition = continuity.partition();
    this.claim = claim;
    this.session = session;
  }

  /** Fences the partition's former owner, and moves the stored position to the reader's start. */
  static PartitionWriter claim(
      Continuity continuity,
      RemoteCollection collection,
      WriterSession session,
      UnaryOperator<Position> move) {
    String id = WriterIds.ofPartition(continuity.group(), continuity.partition());
    var writer = new PartitionWriter(continuity, session.claim(collection, id), session);
    Position start = move.apply(writer.position());
    if (!start.equals(writer.position())) {
      writer.commit(collection, start, List.of(), CommitMode.APPEND);
    }
    return writer;
  }

  private Position position() {
    return Position.of(session.lastCommit(claim.writer()));
  }

  /** The offset of the first message that the collection lacks. */
  public long stored() {
    return position().offset();
  }

  /** The first offset that retention has left. */
  public long beginning() {
    return continuity.brokers().beginning(partition);
  }

  /**
   * Commits a batch that starts at the stored offset. After a failure that another attempt may
   * mend, the next call must be of the same batch.
   *
   * @throws VicinalException {@link ErrorCode#WRITER_REPLACED} if the partition has another owner;
   *     {@link ErrorCode#CONDITION_FAILED} if the commit would leave a gap
   */
  public void commit(RemoteCollection collection, Batch<?> batch, DeadLetters<?> deadLetters) {
    continuity.requireSameTopic();
    batch.firstSkipped().ifPresent(continuity::requireKept);
    if (staged == null) {
      staged = stage(batch.writer(collection).staging(), batch);
    }
    try {
      deadLetters.awaitDurable();
      requireNotRestored(collection);
    } catch (VicinalException e) {
      if (!Retries.isRetryable(e)) {
        abandon(collection.staging(), staged, e);
      }
      throw e;
    }
    try {
      commit(collection, position().advancedTo(batch.next()), List.of(staged), batch.mode());
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.CONDITION_FAILED) {
        staged = null;
        throw new VicinalException(ErrorCode.UNAVAILABLE, "a staged batch is gone", e);
      }
      if (e.code() == ErrorCode.WRITER_REPLACED) {
        collection.staging().discard(List.of(staged));
      }
      throw e;
    }
    staged = null;
  }

  /** Discards the part of a reader that stops; it would take up room until it expires. */
  private static void abandon(Staging staging, StagedPart part, VicinalException reason) {
    AfterFailure.attempt(reason, () -> staging.discard(List.of(part)));
  }

  private StagedPart stage(Staging staging, Batch<?> batch) {
    try {
      return staging.stage(batch.changes(), KEEP);
    } catch (VicinalException e) {
      String offsets = ", offsets %d to %d: ".formatted(stored(), batch.next() - 1);
      throw new VicinalException(e.code(), Arrival.place(partition) + offsets + e.getMessage(), e);
    }
  }

  private void commit(
      RemoteCollection collection, Position next, List<StagedPart> parts, CommitMode mode) {
    session.commit(
        collection,
        next.transactionOf(claim.writer()),
        id -> collection.staging().commit(claim, id.number(), parts, mode, id.properties()));
  }

  /** Fails as a commit would, if the collection or the topic is not the one that was claimed. */
  public void verify(RemoteCollection collection) {
    requireNotRestored(collection);
    continuity.requireSameTopic();
  }

  /** A larger offset is that of an attempt that counted, or of another owner: the commit tells. */
  private void requireNotRestored(RemoteCollection collection) {
    OptionalLong number = session.rolledBackTo(collection, claim.writer());
    if (number.isPresent()) {
      long present = Position.of(number.getAsLong()).offsetOrZero();
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot continue %s: collection %s went back from offset %d to %d, so it was"
                  + " recreated, restored or switched by its alias. Start the command or all failed"
                  + " tasks again to read from there; if it was bulk loaded, set a start position")
              .formatted(Arrival.place(partition), collection.name(), stored(), present));
    }
  }
}
