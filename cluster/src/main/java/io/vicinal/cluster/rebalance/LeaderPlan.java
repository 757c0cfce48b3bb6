package io.vicinal.cluster.rebalance;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.CatalogEntry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Plans leadership transfers, until no leader leads two shards more than another replica of its
 * shard. A leader validates and sends every write, so it works harder than a follower.
 */
final class LeaderPlan {
  /** The leadership of a shard goes from one of its replicas to another. */
  record Transfer(UUID shard, String from, String to) {}

  private LeaderPlan() {}

  /**
   * Plans for the shards that are neither moving nor being split.
   *
   * @param nodes that may take a leadership
   */
  static List<Transfer> of(List<String> nodes, List<CatalogEntry> collections, DiskRoom room) {
    Map<UUID, String> leaders = new LinkedHashMap<>();
    Map<String, Integer> counts = new HashMap<>();
    for (UUID shard : settledShards(collections)) {
      room.leader(shard).ifPresent(node -> leaders.put(shard, node));
    }
    leaders.values().forEach(node -> counts.merge(node, 1, Integer::sum));
    ToIntFunction<String> count = node -> counts.getOrDefault(node, 0);
    for (boolean changed = true; changed; ) {
      changed = false;
      for (Map.Entry<UUID, String> each : leaders.entrySet()) {
        String from = each.getValue();
        String to =
            nodes.stream()
                .filter(node -> room.canLead(each.getKey(), node))
                .min(Comparator.comparingInt(count))
                .orElse(from);
        if (count.applyAsInt(from) - count.applyAsInt(to) >= 2) {
          counts.merge(from, -1, Integer::sum);
          counts.merge(to, 1, Integer::sum);
          each.setValue(to);
          changed = true;
        }
      }
    }
    return leaders.entrySet().stream()
        .map(each ->
            new Transfer(each.getKey(), room.leader(each.getKey()).orElseThrow(), each.getValue()))
        .filter(transfer -> !transfer.from().equals(transfer.to()))
        .toList();
  }

  private static List<UUID> settledShards(List<CatalogEntry> collections) {
    return collections.stream()
        .filter(entry -> !entry.isDropped() && entry.splits().pending().isEmpty())
        .flatMap(entry ->
            IntStream.range(0, entry.nodes().size())
                .filter(shard -> entry.nodes().get(shard).isSettled())
                .mapToObj(shard -> Placement.group(entry.uuid(), shard)))
        .toList();
  }
}
