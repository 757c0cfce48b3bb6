package io.vicinal.cluster.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.collection.ReplicaDamage;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells a shard that has no leader because of damage from one whose nodes are unavailable. */
record DamagedMajority(OpenCollections collections, Peers peers) {
  /** The error for a shard of which so many replicas are damaged that the rest are no majority. */
  Optional<VicinalException> in(String collection) {
    return collections.find(collection).map(OpenCollection::homes).orElse(List.of()).stream()
        .flatMap(home -> in(home).stream())
        .findFirst();
  }

  private Optional<VicinalException> in(ShardLocation home) {
    List<String> problems = new ArrayList<>();
    collections.damagedReplicas().stream()
        .filter(each -> each.collection().equals(home.entry().spec().name()))
        .filter(each -> each.shard() == home.shard() && each.withdrawn())
        .forEach(each -> problems.add(each.problem()));
    home.others().forEach(node -> damageOn(node, home).ifPresent(problems::add));
    int replicas = home.nodes().replicas().size();
    if (2 * problems.size() < replicas) {
      return Optional.empty();
    }
    return Optional.of(
        new VicinalException(
            ErrorCode.DAMAGED_FILE,
            "Cannot read %s: %d of its %d replicas are damaged: %s"
                .formatted(home.name(), problems.size(), replicas, String.join("; ", problems))));
  }

  private Optional<String> damageOn(String node, ShardLocation home) {
    PeerRequest request =
        new PeerRequest(PeerRequest.Kind.HAS_LOG, home.group(), ByteBuffer.allocate(0));
    try {
      FutureValue.of(peers.ask(node, request.encode()));
      return Optional.empty();
    } catch (VicinalException e) {
      return Optional.of(e).filter(ReplicaDamage::isCauseOf).map(Throwable::getMessage);
    }
  }
}
