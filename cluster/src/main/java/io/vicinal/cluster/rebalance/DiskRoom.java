package io.vicinal.cluster.rebalance;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.StateDownload;
import io.vicinal.core.catalog.CatalogEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Holds the sizes and leaders of the shards, and tracks which nodes have room for a further
 * replica. For one thread.
 */
final class DiskRoom {

  /** Compaction writes a shard's new segments before it deletes the old ones. */
  private static final int GROWTH = 2;

  private final Map<String, DiskUse> answers;

  private final Map<String, Long> free = new HashMap<>();
  private final Map<UUID, Long> sizes = new HashMap<>();
  private final Map<UUID, Long> live = new HashMap<>();
  private final Map<UUID, String> leaders = new HashMap<>();

  /** The room on the nodes that have answered; others have none. */
  DiskRoom(Map<String, DiskUse> answers) {
    this.answers = Map.copyOf(answers);
    answers.forEach((node, use) -> {
      free.put(node, use.free() - StateDownload.RESERVE_BYTES);
      use.shards().forEach((group, bytes) -> sizes.merge(group, bytes, Math::max));
      live.putAll(use.led());
      use.led().keySet().forEach(group -> leaders.put(group, node));
    });
  }

  boolean hasAnswered(String node) {
    return free.containsKey(node);
  }

  /** Whether a node has answered, and its replica of a shard is neither closed nor damaged. */
  boolean hasOpen(UUID shard, String node) {
    DiskUse use = answers.get(node);
    return use != null && use.shards().containsKey(shard);
  }

  /** No node has room for a shard that none has open: there is nothing to copy. */
  boolean fits(UUID shard, String node) {
    Long size = sizes.get(shard);
    return size != null && GROWTH * size <= free.getOrDefault(node, -1L);
  }

  /** Whether a node is known to have too little room for a shard. */
  boolean lacksRoom(UUID shard, String node) {
    return hasAnswered(node) && sizes.containsKey(shard) && !fits(shard, node);
  }

  /** Whether each node has room for a second copy of its shards of a collection. */
  boolean fitsRewriteOf(CatalogEntry entry) {
    return answers.entrySet().stream()
        .allMatch(node -> {
          long held =
              IntStream.range(0, entry.spec().shards())
                  .mapToLong(shard ->
                      node.getValue()
                          .shards()
                          .getOrDefault(Placement.group(entry.uuid(), shard), 0L))
                  .sum();
          return held == 0 || held <= free.getOrDefault(node.getKey(), 0L);
        });
  }

  /** Whether a node has a working replica of a shard, and room for writes to it. */
  boolean canLead(UUID shard, String node) {
    DiskUse use = answers.get(node);
    return use != null && use.free() > 0 && hasOpen(shard, node);
  }

  /** The node that says that it leads a shard. */
  Optional<String> leader(UUID shard) {
    return Optional.ofNullable(leaders.get(shard));
  }

  /** The bytes of a shard's live records, or its bytes on disk if no leader has reported those. */
  long bytes(UUID shard) {
    return live.getOrDefault(shard, sizes.getOrDefault(shard, 0L));
  }

  void reserve(UUID shard, String node) {
    free.computeIfPresent(node, (name, bytes) -> bytes - GROWTH * sizes.getOrDefault(shard, 0L));
  }
}
