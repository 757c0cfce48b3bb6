package io.vicinal.cluster.shared.replica;

import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.LedgerChange;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.transaction.Step;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads and changes the ledger of a replica. Each call waits for its entry. Thread safe.
 *
 * @param asLeader logs a step, and fails unless this node leads
 * @param throughLeader logs a step on whichever node leads
 * @param catchUp returns when this replica has applied every committed entry
 * @param jobs draws names that no job has had
 */
public record LedgerLog(
    LocalShard shard,
    Consumer<Step> asLeader,
    Consumer<Step> throughLeader,
    Runnable catchUp,
    Supplier<UUID> jobs) {
  public static LedgerLog of(LocalShard shard) {
    return new LedgerLog(
        shard,
        step -> FutureValue.of(ask(shard, step)),
        step -> FutureValue.of(shard.writer().step(step)),
        shard::catchUp,
        UUID::randomUUID);
  }

  /** Gives a step to the log of a replica, which refuses the step unless it leads. */
  public static CompletableFuture<?> ask(LocalShard shard, Step step) {
    return shard.answer(
        new PeerRequest(PeerRequest.Kind.STEP, shard.group(), StepEntries.encode(step).encode()));
  }

  public SegmentExchange exchange() {
    return shard.engine().maintenance().exchange();
  }

  /** The ledger as this replica has applied it. */
  public SharedLedger applied() {
    return exchange().ledger();
  }

  /** The ledger with every committed change. It fails unless a majority follows this node. */
  public SharedLedger confirmed() {
    shard.awaitApplied(FutureValue.of(shard.log().confirm()));
    return applied();
  }

  /** Logs a change, which fails unless this node leads. Returns the ledger after it. */
  SharedLedger submit(LedgerChange change) {
    asLeader.accept(new Step.Share(change));
    return applied();
  }

  /** Opens a job, which fails unless this node leads. */
  UUID begin() {
    UUID job = jobs.get();
    submit(new LedgerChange.Begin(job));
    return job;
  }

  /** Tells whichever node leads that the objects of a job are of no use. */
  public void reportUseless(UUID job) {
    throughLeader.accept(new Step.Share(new LedgerChange.Retire(List.of(job))));
  }

  public JobFolder folder(UUID job) {
    return new JobFolder(shard.group(), job);
  }
}
