package io.vicinal.operator;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable read of {@code GET /v1/cluster}. It has only the keys that the operator needs, and
 * is parsed leniently, because the nodes run another release during an upgrade.
 *
 * @param voters the members of the metadata's Raft group, which follow {@code nodes} with a delay
 * @param logs that of the metadata first
 */
record ClusterView(List<Member> nodes, Set<String> voters, List<Log> logs, List<Shard> shards) {
  record Member(String name, String address, boolean self, boolean drained) {}

  record Log(@Nullable String leader, long committed) {}

  record Shard(String collection, List<String> nodes, List<String> joining, List<String> leaving) {
    boolean isMoving() {
      return !joining.isEmpty() || !leaving.isEmpty();
    }

    boolean involves(String node) {
      return nodes.contains(node) || joining.contains(node) || leaving.contains(node);
    }

    /** The number of replicas after its move. */
    long replicationFactor() {
      return Stream.concat(nodes.stream(), joining.stream())
          .distinct()
          .filter(node -> !leaving.contains(node))
          .count();
    }
  }

  Log metadata() {
    return logs.get(0);
  }

  Optional<Member> at(String address) {
    return nodes.stream().filter(node -> node.address().equals(address)).findAny();
  }

  /** The names of the nodes by ordinal, up to the first pod that is no member. */
  List<String> byOrdinal(Names names) {
    return IntStream.range(0, nodes.size())
        .mapToObj(ordinal -> at(names.raftAddress(ordinal)))
        .takeWhile(Optional::isPresent)
        .map(node -> node.orElseThrow().name())
        .toList();
  }

  boolean isDrained(String name) {
    return nodes.stream().anyMatch(node -> node.name().equals(name) && node.drained());
  }

  boolean holdsShards(String node) {
    return shards.stream().anyMatch(shard -> shard.involves(node));
  }

  long moves() {
    return shards.stream().filter(Shard::isMoving).count();
  }
}
