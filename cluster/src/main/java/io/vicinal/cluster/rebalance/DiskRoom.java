package io.vicinal.cluster.rebalance;

import io.vicinal.cluster.replica.StateDownload;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Tracks which nodes have room for a replica, beside those on their way. For one thread. */
final class DiskRoom {

  /** Compaction writes a shard's new segments before it deletes the old ones. */
  private static final int GROWTH = 2;

  private final Map<String, DiskUse> answers;

  private final Map<String, Long> free = new HashMap<>();
  private final Map<UUID, Long> sizes = new HashMap<>();

  /** The room on the nodes that have answered; others have none. */
  DiskRoom(Map<String, DiskUse> answers) {
    this.answers = Map.copyOf(answers);
    answers.forEach(
        (node, use) -> {
          free.put(node, use.free() - StateDownload.RESERVE_BYTES);
          use.shards().forEach((group, bytes) -> sizes.merge(group, bytes, Math::max));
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

  void reserve(UUID shard, String node) {
    free.computeIfPresent(node, (name, bytes) -> bytes - GROWTH * sizes.getOrDefault(shard, 0L));
  }
}
