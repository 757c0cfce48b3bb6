package io.vicinal.cluster.collection;

import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node whose catalog lags from leading reads and writes of a retained collection. A drop
 * without a retention does that by deleting the logs.
 *
 * <p>If a node has not confirmed the drop, the shards that it may lead are frozen before the drop
 * returns. Nobody has to remember that: as after a cancelled split, each leader thaws its shard
 * once it has the latest catalog, by which it then refuses or, after an undrop, serves.
 */
public final class DropFence {
  private static final Logger logger = LoggerFactory.getLogger(DropFence.class);

  /** A replica that has been silent for so long is down, and must not hold up maintenance. */
  private static final Duration ABSENT_AFTER = Duration.ofSeconds(10);

  private DropFence() {}

  /** Returns when the shards that the lagging nodes may lead are frozen, or are unavailable. */
  static void raise(OpenCollection collection, long dropId, Set<String> lagging) {
    collection.homes().stream()
        .filter(home -> !Collections.disjoint(home.nodes().members(), lagging))
        .map(home -> raise(home, collection.layout().shards().get(home.shard()), dropId))
        .toList()
        .forEach(FutureValue::of);
  }

  /** The drop is a fact, so it does not fail for a shard that takes no entry. */
  private static CompletableFuture<?> raise(ShardLocation home, ShardAccess shard, long dropId) {
    return CompletableFuture.completedFuture(shard)
        .thenCompose(each -> each.writer().fence(dropId).thenAccept(done -> {}))
        .exceptionally(
            failure -> {
              logger.warn(
                  "cannot fence {}: {}", home.name(), FutureValue.cause(failure).toString());
              return null;
            });
  }

  /** Whether a shard is to stay fenced, since a replica that lags could be its next leader. */
  public static boolean isNeeded(
      CollectionLifecycle lifecycle, OpenCollection collection, LocalShard shard) {
    lifecycle.catchUp();
    if (!collection.entry().isDropped()) {
      return false;
    }
    Set<String> lagging = lifecycle.announce();
    return shard.log().silences().entrySet().stream()
        .anyMatch(
            node -> lagging.contains(node.getKey()) && node.getValue().compareTo(ABSENT_AFTER) < 0);
  }
}
