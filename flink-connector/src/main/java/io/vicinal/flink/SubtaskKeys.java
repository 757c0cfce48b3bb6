package io.vicinal.flink;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.StoredFact;
import io.vicinal.flink.connection.Emptying;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.formats.KeyEvidence;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A subtask's way to the {@link KeyEvidence} of its collection. For the task's thread.
 *
 * <p>A sink's state does not tell which release wrote it. So a job that starts without state marks
 * the collection before its first checkpoint, and state without that mark is the first release's.
 */
final class SubtaskKeys implements AutoCloseable {
  private static final StoredFact NEW_JOB = new StoredFact("kafka-keys:new-flink-job");

  /** Of more transactions the oldest is not asked for; a later one's commit vouches for it. */
  private static final int MOST_SEALED = 64;

  private final RetryingClient calls;
  private final boolean restored;
  private final KeyEvidence evidence;

  /** One part of each transaction that is not known to be committed, by its number. */
  private final NavigableMap<Long, StagedPart> sealed = new TreeMap<>();

  private boolean marked;

  /** Connects when a message needs it. */
  SubtaskKeys(SinkOptions options, TaskServices task) {
    this.calls = new RetryingClient(options.target(), options.patience());
    this.restored = task.restored();
    this.evidence = KeyEvidence.in(this::ask, topic -> isUpgraded());
    evidence.useWithoutKafka();
    if (restored) {
      evidence.restored();
    }
  }

  KeyEvidence evidence() {
    return evidence;
  }

  void beforeCheckpoint() throws InterruptedException {
    if (!restored && !marked && evidence.decidesTombstones()) {
      calls.run(collection -> NEW_JOB.raise(collection, 1));
      marked = true;
    }
  }

  /**
   * Ends a transaction of an exactly-once sink. Flink tells a writer of no commit, so a writer with
   * many pending records asks which of its earlier parts are still staged.
   */
  void seal(List<StagedBatch> batches, PartOwner owner) throws InterruptedException {
    if (evidence.awaitsCommits() && !sealed.isEmpty()) {
      Set<StagedPart> staged = Set.copyOf(calls.call(each -> each.staging().partsOf(owner)));
      OptionalLong committed = OptionalLong.empty();
      while (!sealed.isEmpty() && !staged.contains(sealed.firstEntry().getValue())) {
        committed = OptionalLong.of(sealed.pollFirstEntry().getKey());
      }
      committed.ifPresent(evidence::committedThrough);
    }
    long transaction = evidence.sealed();
    // A node of an early release stages parts without an owner, and cannot list them.
    if (!batches.isEmpty() && owner.owns(batches.get(0).part())) {
      sealed.put(transaction, batches.get(0).part());
    }
    if (sealed.size() > MOST_SEALED) {
      sealed.pollFirstEntry();
    }
  }

  /** Deletes the records of all keys. */
  void deleteAll() throws InterruptedException {
    Emptying.run(calls);
    evidence.committed();
  }

  private boolean isUpgraded() {
    // Only jobs that decide tombstones leave the mark.
    return restored && evidence.decidesTombstones() && ask(NEW_JOB::count) == 0;
  }

  /** Any failure makes the caller wait and try again: no element is to blame. */
  private <T> T ask(Function<VectorCollection, T> step) {
    try {
      return calls.attempt(step::apply);
    } catch (VicinalException e) {
      // The handle may know columns that the collection has renamed since.
      calls.close();
      throw new VicinalException(ErrorCode.UNAVAILABLE, e.code() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    calls.close();
  }
}
