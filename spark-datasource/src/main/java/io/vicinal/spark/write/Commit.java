package io.vicinal.spark.write;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.SharedWriters;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.protocol.transaction.CommitRequest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes staged parts visible, all at once.
 *
 * <p>Batch jobs use {@link SharedWriters}. A stream has a writer of its own, whose numbers are its
 * epochs.
 *
 * @param parts in the order in which they are applied
 * @param mode whether the other records stay
 */
public record Commit(RemoteCollection collection, List<StagedPart> parts, CommitMode mode) {
  private static final Logger logger = LoggerFactory.getLogger(Commit.class);

  private static final SharedWriters JOBS = new SharedWriters("spark-");
  private static final SharedWriters DELETES = new SharedWriters(CommitRequest.DELETING_WRITER);

  /**
   * Commits the parts of a batch job.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if all of them may be visible; after
   *     any other, none is
   */
  public void ofJob() {
    commitOnce(JOBS);
  }

  /** As {@link #ofJob}, for a DELETE, which the node then audits. */
  void ofDelete() {
    commitOnce(DELETES);
  }

  private void commitOnce(SharedWriters writers) {
    if (changesNothing()) {
      return;
    }
    WriteResult result = writers.commit(collection, parts, mode);
    logger.info("transaction of a job on collection {}: {}", collection.name(), result);
  }

  /**
   * Commits the parts of an epoch, or discards them if it is the one that was committed last.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if a later one was: its rows may be
   *     new ones, and would be dropped as a replay
   */
  public void ofEpoch(String queryId, long epoch) {
    if (changesNothing()) {
      return;
    }
    String writer = writerOf(queryId);
    WriterSession session = new WriterSession();
    WriterClaim claim = session.claim(collection, writer);
    long lastEpoch = session.lastCommit(writer) - 1;
    if (epoch < lastEpoch) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("epoch " + epoch + " of query " + queryId + " comes to collection '" + collection.name())
              + ("' after epoch " + lastEpoch + "; expected its latest checkpoint, or a new one"));
    }
    WriteResult result = collection.staging().commit(claim, epoch + 1, parts, mode);
    logger.info(
        "transaction {} of {} on collection {}: {}", epoch + 1, writer, collection.name(), result);
  }

  /** Returns the id of a stream's writer, whose transaction 1 is epoch 0. */
  static String writerOf(String queryId) {
    return "spark-stream-" + queryId;
  }

  boolean changesNothing() {
    return parts.isEmpty() && mode == CommitMode.APPEND;
  }
}
