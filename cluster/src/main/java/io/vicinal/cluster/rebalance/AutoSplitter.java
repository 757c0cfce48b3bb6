package io.vicinal.cluster.rebalance;

import io.vicinal.core.catalog.CatalogEntry;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Doubles the shards of a collection that is due, at the first moment when nothing stands against
 * it. For one thread.
 */
public final class AutoSplitter {
  private static final Logger logger = LoggerFactory.getLogger(AutoSplitter.class);

  private final Function<UUID, Optional<String>> obstacles;
  private final ObjIntConsumer<String> split;

  /** A split pauses writes, even if it fails. Waiting for an obstacle to go pauses nothing. */
  private final Cooldown attempts = new Cooldown();

  private final Cooldown warnings = new Cooldown();

  /**
   * Creates a splitter.
   *
   * @param obstacles says why the layout with some UUID should not be split now
   * @param split gives a collection a number of shards, and returns when that is done
   */
  public AutoSplitter(Function<UUID, Optional<String>> obstacles, ObjIntConsumer<String> split) {
    this.obstacles = obstacles;
    this.split = split;
  }

  /**
   * Splits a collection that is due. Returns false if that must wait, and throws if it fails.
   *
   * @param surveyAgain is called after the search for obstacles, which can take minutes. It returns
   *     the room by then, or nothing if the cluster's state no longer allows the split
   */
  boolean trySplit(
      CatalogEntry entry,
      BalancePolicy rules,
      DiskRoom room,
      Supplier<Optional<DiskRoom>> surveyAgain) {
    if (attempts.isRunning(entry.uuid())) {
      return false;
    }
    String name = entry.spec().name();
    Optional<String> obstacle = obstacle(entry, rules, room);
    if (obstacle.isPresent()) {
      if (warnings.tryStart(entry.uuid())) {
        logger.warn("the automatic split of collection '{}' waits: {}", name, obstacle.get());
      }
      return false;
    }
    if (surveyAgain
        .get()
        .filter(now -> rules.isDueToSplit(entry, now) && now.fitsRewriteOf(entry))
        .isEmpty()) {
      return false;
    }
    logger.info(
        "splitting collection '{}', because a shard has passed {} bytes", name, rules.splitBytes());
    try {
      split.accept(name, 2 * entry.spec().shards());
    } finally {
      attempts.start(entry.uuid());
    }
    return true;
  }

  private Optional<String> obstacle(CatalogEntry entry, BalancePolicy rules, DiskRoom room) {
    if (entry.spec().shards() < rules.splitMinShards()) {
      return Optional.of(
          ("it has fewer than the %d shards of cluster.balance.split-min-shards. If no application"
                  + " needs its records in one shard, run 'vicinal cluster split' once")
              .formatted(rules.splitMinShards()));
    }
    return room.fitsRewriteOf(entry)
        ? obstacles.apply(entry.uuid())
        : Optional.of("a node has no disk space for a second copy of its shards; add space");
  }
}
