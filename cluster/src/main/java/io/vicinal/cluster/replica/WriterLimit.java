package io.vicinal.cluster.replica;

import io.vicinal.api.TransactionId;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.write.GroupCommit;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.Writers;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a collection's limit of writers before it is reached, on the first shard's leader.
 *
 * <p>The limit decides what log entries do. If it changed with the release, a replay of the log
 * would apply commits that had been refused. So a log entry raises it. That entry comes only when
 * it is needed, because earlier releases cannot open the shard afterwards. Thread safe.
 *
 * @param shard its name, for messages
 */
record WriterLimit(String shard, GroupCommit writes, Supplier<FeatureGate> features) {
  private static final Logger logger = LoggerFactory.getLogger(WriterLimit.class);

  /** Enough for 127 consumer groups on a topic with 256 partitions. */
  private static final int RAISED = 32_768;

  /** Leaves room for new writers whose entries are queued, and so are not counted yet. */
  private static final int THRESHOLD = TransactionId.MAX_WRITERS * 3 / 4;

  /**
   * The entry also doubles the room for commit properties. Connectors that had none before 0.4.0
   * add theirs only once its format is in use, so other writers keep the room that they rely on.
   */
  private boolean lacksRoomForProperties(Writers writers) {
    return writers.propertyCharacters() >= TransactionId.MAX_COLLECTION_PROPERTY_CHARACTERS / 2
        && features.get().isInUse(Feature.WRITER_ENTRIES);
  }

  /** Queues the entry ahead of a claim or a commit, if the writers are near their limit. */
  void raiseIfNear(Writers writers) {
    if (writers.limit() >= RAISED
        || (writers.size() < THRESHOLD && !lacksRoomForProperties(writers))
        || !features.get().allows(Feature.WRITER_ENTRIES)) {
      return;
    }
    features.get().require(Feature.WRITER_ENTRIES, "raising the limit of writers");
    CompletableFuture<?> unused =
        writes
            .step(StepEntries.encode(new Step.RaiseWriterLimit(RAISED)).encode())
            .whenComplete((applied, failure) -> {
              if (failure != null) {
                logger.info(
                    "Cannot raise the limit of writers of {}; the next commit tries again: {}",
                    shard,
                    failure.toString());
              }
            });
  }
}
