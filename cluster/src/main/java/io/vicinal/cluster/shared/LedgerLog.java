package io.vicinal.cluster.shared;

import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.shared.LedgerChange;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.transaction.Step;
import java.util.List;
import java.util.UUID;

/** Reads and changes the ledger of a replica. Each call waits for its entry. Thread safe. */
record LedgerLog(LocalShard shard) {
  SegmentExchange exchange() {
    return shard.engine().maintenance().exchange();
  }

  /** The ledger as this replica has applied it. */
  SharedLedger applied() {
    return exchange().ledger();
  }

  /** The ledger with every committed change. It fails unless a majority follows this node. */
  SharedLedger confirmed() {
    shard.awaitApplied(FutureValue.of(shard.log().confirm()));
    return applied();
  }

  /** Logs a change, which fails unless this node leads. Returns the ledger after it. */
  SharedLedger submit(LedgerChange change) {
    PeerRequest request =
        new PeerRequest(
            PeerRequest.Kind.STEP,
            shard.group(),
            StepEntries.encode(new Step.Share(change)).encode());
    FutureValue.of(shard.answer(request));
    return applied();
  }

  /** Tells whichever node leads that the objects of a job are of no use. */
  void reportUseless(UUID job) {
    FutureValue.of(shard.writer().step(new Step.Share(new LedgerChange.Retire(List.of(job)))));
  }

  JobFolder folder(UUID job) {
    return new JobFolder(shard.group(), job);
  }
}
