package io.vicinal.cluster.leader;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The leader of a log that has no other member: this node, always.
 *
 * @param here does what is asked
 * @param peers know the agreed version of entries
 */
public record StandaloneLeader(Function<PeerRequest, CompletableFuture<Applied>> here, Peers peers)
    implements LeaderChannel {
  @Override
  public CompletableFuture<Applied> call(PeerRequest request) {
    return here.apply(request);
  }

  @Override
  public FeatureGate features() {
    return peers.features();
  }

  @Override
  public void end(Supplier<VicinalException> error) {
    // No call waits for an election.
  }
}
