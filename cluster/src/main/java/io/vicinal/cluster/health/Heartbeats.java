package io.vicinal.cluster.health;

import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks every other node for its {@link HealthReport} once a round, and responds to their
 * heartbeats. Raft's own heartbeats test only the connections that a leader opens. These heartbeats
 * test the connections that forward requests, between every two nodes and in both directions.
 *
 * <p>Silence is counted in rounds, so a pause of this process makes no other node look silent.
 * Thread safe.
 */
public final class Heartbeats {
  private static final Logger logger = LoggerFactory.getLogger(Heartbeats.class);

  /** By this time, the followers of a silent leader have begun an election. */
  static final int SILENT_ROUNDS = 4;

  private static final UUID NO_GROUP = new UUID(0, 0);

  private final Peers peers;
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private volatile HealthReport own = HealthReport.STARTING;

  /** Creates heartbeats over connections that pass an older release's errors on unchanged. */
  public Heartbeats(Peers peers) {
    this.peers = peers;
  }

  /** Responds to another node's heartbeat. Never blocks. */
  public ByteBuffer respond() {
    return PeerJson.encode(own);
  }

  /** Whether a node has responded to none of the recent heartbeats. */
  public boolean isSilent(String node) {
    Link link = links.get(node);
    return link != null && link.missed.get() > SILENT_ROUNDS;
  }

  /** Whether all nodes respond and report no fault or problem. */
  public boolean areAllSound() {
    Map<String, HealthReport> recent = recentReports();
    return recent.size() == links.size()
        && Stream.concat(Stream.of(own), recent.values().stream())
            .allMatch(each -> !each.faulty() && each.problems() == 0 && each.silent().isEmpty());
  }

  void publish(HealthReport report) {
    own = report;
  }

  /** Begins a round. A node that still owes a response gets no further heartbeat. */
  void send(Collection<String> others) {
    links.keySet().retainAll(others);
    others.forEach(node -> links.computeIfAbsent(node, Link::new).send());
  }

  Set<String> silent() {
    return links.keySet().stream().filter(this::isSilent).collect(Collectors.toSet());
  }

  /** The reports that arrived in this round or the one before, by node. */
  Map<String, HealthReport> recentReports() {
    Map<String, HealthReport> recent = new HashMap<>();
    links.forEach((node, link) -> {
      HealthReport report = link.report;
      if (report != null && link.missed.get() <= 1) {
        recent.put(node, report);
      }
    });
    return recent;
  }

  private final class Link {
    private final String node;
    private final AtomicInteger missed = new AtomicInteger();
    private volatile @Nullable HealthReport report;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);

    Link(String node) {
      this.node = node;
    }

    void send() {
      if (missed.getAndIncrement() == SILENT_ROUNDS) {
        logger.warn("node {} has not responded for {} s", node, SILENT_ROUNDS);
      }
      if (pending.isDone()) {
        pending =
            peers
                .ask(
                    node,
                    new PeerRequest(PeerRequest.Kind.HEARTBEAT, NO_GROUP, ByteBuffer.allocate(0))
                        .encode())
                .thenApply(bytes -> PeerJson.decode(bytes, HealthReport.class))
                .whenComplete(this::receive);
      }
    }

    private void receive(@Nullable HealthReport response, @Nullable Throwable failure) {
      if (failure != null && !PeerRequest.isUnknownKind(failure)) {
        logger.debug("node {} did not respond to a heartbeat", node, failure);
        return;
      }
      report = Objects.requireNonNullElse(response, HealthReport.OLDER_RELEASE);
      if (missed.getAndSet(0) > SILENT_ROUNDS) {
        logger.info("node {} responds again", node);
      }
    }
  }
}
