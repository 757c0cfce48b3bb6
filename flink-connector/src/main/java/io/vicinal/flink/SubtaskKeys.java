package io.vicinal.flink;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.StoredFact;
import io.vicinal.flink.connection.Emptying;
import io.vicinal.flink.connection.PatientCalls;
import io.vicinal.formats.KeyEvidence;
import java.util.function.Function;

/**
 * A subtask's way to the {@link KeyEvidence} of its collection. For the task's thread.
 *
 * <p>A sink's state does not tell which release wrote it. So a job that starts without state marks
 * the collection before its first checkpoint, and state without that mark is the first release's.
 */
final class SubtaskKeys implements AutoCloseable {
  private static final StoredFact NEW_JOB = new StoredFact("kafka-keys:new-flink-job");

  private final PatientCalls calls;
  private final boolean restored;
  private final KeyEvidence evidence;
  private boolean marked;

  /** Connects when a message needs it. */
  SubtaskKeys(SinkOptions options, TaskServices task) {
    this.calls = new PatientCalls(options.target(), options.patience());
    this.restored = task.restored();
    this.evidence = KeyEvidence.in(this::ask, topic -> isUpgraded());
    evidence.useWithoutKafka();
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
