package io.vicinal.cluster.upgrade;

import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ForwardingLog;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.entry.EntryHeader;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Logs that take no entry of a version that the nodes have not agreed on. Entries on their way to
 * another node are checked too, because a leader of an older release logs whatever it is sent.
 * Thread safe.
 */
public final class GatedLogs extends ForwardingLogs {
  private final VersionAgreement agreement;

  /** Guards some logs. */
  public GatedLogs(ReplicatedLogs logs, VersionAgreement agreement) {
    super(logs);
    this.agreement = agreement;
  }

  @Override
  public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
    ReplicatedLog log = super.open(group, machine);
    return new ForwardingLog(log) {
      @Override
      public CompletableFuture<Applied> submit(ByteBuffer entry) {
        return ifAgreed(entry, () -> log.submit(entry));
      }
    };
  }

  @Override
  public Peers peers() {
    return new GatedPeers(super.peers());
  }

  private <T> CompletableFuture<T> ifAgreed(
      ByteBuffer entry, Supplier<CompletableFuture<T>> submission) {
    EntryHeader header = EntryHeader.of(entry);
    agreement.use(header.version());
    return agreement.allows(header.version())
        ? submission.get()
        : CompletableFuture.failedFuture(
            agreement.refusal("this change (" + header.type() + ")", header.version()));
  }

  private final class GatedPeers implements Peers {
    private final Peers peers;

    GatedPeers(Peers peers) {
      this.peers = peers;
    }

    @Override
    public CompletableFuture<ByteBuffer> ask(String node, ByteBuffer bytes) {
      PeerRequest request = PeerRequest.decode(bytes);
      Peers way = agreement.allows(Feature.STREAMS) ? peers.overStreams() : peers;
      if (request.kind() == PeerRequest.Kind.SUBMIT) {
        return ifAgreed(request.body(), () -> way.ask(node, bytes));
      }
      return way.ask(node, bytes)
          .exceptionallyCompose(failure ->
              CompletableFuture.failedFuture(
                  PeerRequest.isUnknownKind(failure)
                      ? agreement.refusal(
                          "this request (" + request.kind() + ")", Feature.NEWEST_VERSION)
                      : failure));
    }

    @Override
    public FeatureGate features() {
      return agreement;
    }
  }
}
