package io.vicinal.cluster.collection;

import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has other nodes follow the catalog now, so that a caller's next request may go to any of them.
 * Not to be called under the monitor of {@link CollectionLifecycle}, since two nodes may ask each
 * other. Thread safe.
 */
public record CatalogAnnouncer(MetadataLog metadata, Peers peers, Membership membership) {
  private static final Logger logger = LoggerFactory.getLogger(CatalogAnnouncer.class);

  /** For how long other nodes are waited for. One that is slower follows by itself. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Tells all nodes, and returns those that have not confirmed it. */
  public Set<String> announce() {
    Set<String> lagging =
        membership.members().isEmpty() ? Set.of() : announceTo(metadata.members());
    if (!lagging.isEmpty()) {
      logger.info("the nodes {} will follow the catalog later", lagging);
    }
    return lagging;
  }

  /** Tells some nodes, and returns those that have not confirmed it; never this one. */
  Set<String> announceTo(Collection<String> nodes) {
    List<CompletableFuture<Optional<String>>> answers =
        nodes.stream().filter(node -> !node.equals(membership.node())).map(this::tell).toList();
    return answers.stream()
        .flatMap(lagging -> FutureValue.of(lagging).stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Completes with the node's name if it has not followed in time. */
  private CompletableFuture<Optional<String>> tell(String node) {
    ByteBuffer request =
        new PeerRequest(Kind.FOLLOW_CATALOG, metadata.cluster(), ByteBuffer.allocate(0)).encode();
    return Futures.within(peers.ask(node, request).thenAccept(done -> {}), TIMEOUT)
        .thenApply(done -> Optional.<String>empty())
        .exceptionally(failure -> {
          logger.debug("node {} has not confirmed the catalog", node, failure);
          return Optional.of(node);
        });
  }
}
