package io.vicinal.cluster.replica;

import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.transaction.Step;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Answers as the leader of a shard whose collection is dropped and retained. Only maintenance goes
 * on, unless a {@linkplain Freeze fence} holds it up.
 *
 * <p>Other requests are refused as by a frozen shard, so that the sender tries again until the two
 * catalogs agree: the sender may have missed the drop, or this node may have missed an undrop.
 *
 * @param name of the shard, for messages
 * @param leader answers for a shard that is not dropped
 */
record RetainedShard(String name, Function<PeerRequest, CompletableFuture<Applied>> leader) {
  CompletableFuture<Applied> answer(PeerRequest request) {
    return switch (request.kind()) {
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT -> refuse();
      case STEP ->
          isMaintenance(StepEntries.decode(LogEntry.decode(request.body(), name), name))
              ? leader.apply(request)
              : refuse();
      // As a frozen shard does: a repair catches up by it, and a reader waits for its catalog.
      case READ ->
          leader
              .apply(request)
              .thenApply(last -> new Applied(last.sequenceNumber(), Freeze.refusal()));
      // Snapshots still expire. Whoever creates or deletes one reads first.
      default -> leader.apply(request);
    };
  }

  /** Names what is allowed, so that a new kind of step is refused. */
  private static boolean isMaintenance(Step step) {
    return step instanceof Step.Apply
        || step instanceof Step.Finish
        || step instanceof Step.Discard
        || step instanceof Step.Purge
        || step instanceof Step.Share;
  }

  private CompletableFuture<Applied> refuse() {
    return CompletableFuture.failedFuture(Freeze.error(name));
  }
}
