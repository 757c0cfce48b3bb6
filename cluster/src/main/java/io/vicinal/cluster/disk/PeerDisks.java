package io.vicinal.cluster.disk;

import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which other nodes are short of disk space. Such a node tells all others once a second, and
 * learns from their responses which have room. While all have room, nothing is sent. Thread safe.
 */
final class PeerDisks {
  private static final Logger logger = LoggerFactory.getLogger(PeerDisks.class);

  /** How long a report counts. */
  static final Duration VALIDITY = Duration.ofSeconds(5);

  private final String self;
  private final LongSupplier clock;
  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  private record Report(DiskState state, long at) {}

  /** The clock is in nanoseconds. */
  PeerDisks(String self, LongSupplier clock) {
    this.self = self;
    this.clock = clock;
  }

  /** Tells other nodes that this one is short, without waiting for their responses. */
  void announce(Peers peers, UUID cluster, Collection<String> nodes, DiskState own) {
    for (String node : nodes) {
      if (node.equals(self)) {
        continue;
      }
      if (!peers.features().allows(Feature.DISK_SHORTAGE)) {
        // An older release takes writes until its disk is full.
        note(node, DiskState.AMPLE);
        continue;
      }
      PeerRequest request =
          new PeerRequest(
              PeerRequest.Kind.DISK_SHORTAGE,
              cluster,
              StandardCharsets.UTF_8.encode(own.name() + " " + self));
      CompletableFuture<?> unused =
          peers
              .ask(node, request.encode())
              .whenComplete((response, failure) -> {
                if (failure == null) {
                  note(node, DiskState.decode(response));
                } else {
                  logger.debug("node {} was not told that the disk is almost full", node, failure);
                }
              });
    }
  }

  /** Takes the announcement of another node, and returns the response. */
  ByteBuffer answer(ByteBuffer announcement, DiskState own) {
    String[] words = StandardCharsets.UTF_8.decode(announcement.slice()).toString().split(" ", 2);
    note(words[1], DiskState.valueOf(words[0]));
    return own.encode();
  }

  private void note(String node, DiskState state) {
    reports.put(node, new Report(state, clock.getAsLong()));
  }

  /** Whether no node has reported lately. */
  boolean isQuiet() {
    long now = clock.getAsLong();
    reports.values().removeIf(report -> now - report.at() > VALIDITY.toNanos());
    return reports.isEmpty();
  }

  /** Those of some nodes that are short, sorted. */
  List<String> shortAmong(Collection<String> nodes) {
    return reporting(nodes, state -> state != DiskState.AMPLE);
  }

  /** The members of a group that have more room, if they are its majority; otherwise none. */
  List<String> majorityAbove(DiskState least, Collection<String> members) {
    List<String> found = reporting(members, state -> state.compareTo(least) > 0);
    return found.size() > members.size() / 2 ? found : List.of();
  }

  private List<String> reporting(Collection<String> nodes, Predicate<DiskState> test) {
    if (isQuiet()) {
      return List.of();
    }
    return reports.entrySet().stream()
        .filter(each -> nodes.contains(each.getKey()) && test.test(each.getValue().state()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
