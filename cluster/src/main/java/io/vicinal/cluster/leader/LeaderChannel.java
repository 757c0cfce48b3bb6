package io.vicinal.cluster.leader;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.raft.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The way to the leader of one log. Thread safe. */
public interface LeaderChannel {
  /** Completes when the entry that came of a request is applied by the leader and here. */
  CompletableFuture<Applied> call(PeerRequest request);

  /** The features that every possible leader supports. */
  FeatureGate features();

  /** Has calls fail that wait for a leader, which the log will never have again. */
  void end(Supplier<VicinalException> error);
}
