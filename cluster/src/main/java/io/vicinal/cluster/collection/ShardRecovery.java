package io.vicinal.cluster.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.replica.StoppedReplica;
import io.vicinal.core.engine.CloseReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes the shards on this node match the catalog. It copies from other nodes the shards that move
 * here, that were restored elsewhere, or whose log lacks trimmed entries. It deletes shards that
 * have moved away, and reopens those that a full disk had stopped. {@link ShardRepair} replaces
 * damaged ones.
 *
 * <p>It works in the background, on one task at a time for each shard, so that no files are
 * replaced under an open shard. The next call retries what failed. Thread safe.
 */
final class ShardRecovery implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ShardRecovery.class);

  /** How many are copied at once: a node that is to have many goes on with its other work. */
  private static final int COPIES = 2;

  private final ExecutorService threads =
      Executors.newCachedThreadPool(DatabaseThreads.named("copy"));
  private final Semaphore copies = new Semaphore(COPIES);
  private final ShardRepair repair = new ShardRepair(copies);
  private final Set<UUID> underWay = ConcurrentHashMap.newKeySet();

  /** The nodes that have what logs lack, by the groups of these. */
  private final Map<UUID, String> lacking = new ConcurrentHashMap<>();

  /** The groups of shards that are not open, and of which there may be files. */
  private final Set<UUID> unfinished = ConcurrentHashMap.newKeySet();

  /** Begins what is to be done for the shards of a collection, and is not under way. */
  void follow(OpenCollection collection, ReplicatedLogs logs) {
    collection.withdrawDamaged();
    for (ShardLocation home : collection.homes()) {
      boolean isDue =
          isDue(collection, home, logs)
              || repair.isDue(collection, home)
              || isStopped(collection, home);
      if (isDue && underWay.add(home.group())) {
        threads.execute(() -> follow(collection, collection.home(home.shard()), logs));
      }
    }
  }

  private boolean isDue(OpenCollection collection, ShardLocation home, ReplicatedLogs logs) {
    Optional<LocalShard> shard = collection.shard(home.shard());
    if (home.isGone()) {
      return shard.isPresent()
          || unfinished.contains(home.group())
          || collection.isWithdrawn(home.shard());
    }
    if (shard.isEmpty() && collection.isWithdrawn(home.shard())) {
      // Only a repair may touch its files.
      return false;
    }
    if (shard.isEmpty()) {
      unfinished.add(home.group());
      // The others may need the vote of one that leaves, to go on without it.
      return home.isWanted() || logs.onDisk().contains(home.group());
    }
    return lacking.containsKey(home.group())
        || shard.get().log().hasRoomAgain()
        || (home.isWanted() && shard.get().log().isShutOut());
  }

  private void follow(OpenCollection collection, ShardLocation home, ReplicatedLogs logs) {
    try {
      Optional<LocalShard> present = collection.shard(home.shard());
      if (collection.removeIf(home.shard(), ShardLocation::isGone)) {
        discard(home, present, logs);
        collection.readmit(home.shard());
      } else if (repair.isDue(collection, home)) {
        repair.advance(collection, home, logs, () -> open(collection, home, logs));
      } else if (collection.removeIf(home.shard(), now -> isDue(collection, now, logs))) {
        unfinished.add(home.group());
        present.ifPresent(LocalShard::close);
        arrive(collection, home, logs);
      } else if (isStopped(collection, home)) {
        shrink(collection, home, present.orElseThrow(), logs);
      }
    } catch (RuntimeException | Error e) {
      logger.warn("{} could not come or go, and will be retried", home.name(), e);
    } finally {
      underWay.remove(home.group());
    }
  }

  private static boolean isStopped(OpenCollection collection, ShardLocation home) {
    return home.isHere()
        && collection
            .shard(home.shard())
            .filter(each -> each.log().isStoppedByFullDisk())
            .isPresent();
  }

  private void shrink(
      OpenCollection collection, ShardLocation home, LocalShard stopped, ReplicatedLogs logs) {
    StoppedReplica replica = new StoppedReplica(home);
    OptionalLong copied = replica.findSmallerCopies(stopped, logs.peers());
    if (copied.isEmpty()
        || !collection.removeIf(home.shard(), now -> now.nodes().equals(home.nodes()))) {
      return;
    }
    unfinished.add(home.group());
    stopped.close();
    if (stopped.appliedSequence() > copied.getAsLong()) {
      // It has applied more since the others were asked.
      arrive(collection, home, logs);
      return;
    }
    try {
      replica.giveUpFiles();
    } finally {
      // A replica that failed before its files moved is opened again.
      if (new DamagedReplica(home).hasRemains()) {
        collection.withdraw(home.shard(), StoppedReplica.AWAITS_COPY);
      }
    }
  }

  /** The log first: files without one are never taken for the shard. */
  private void discard(ShardLocation home, Optional<LocalShard> present, ReplicatedLogs logs) {
    unfinished.add(home.group());
    present.ifPresent(shard -> shard.close(CloseReason.MOVED));
    logs.delete(home.group());
    home.context().begun().remove(home.group());
    home.delete();
    repair.cancel(home);
    lacking.remove(home.group());
    unfinished.remove(home.group());
    logger.info("{} is on other nodes now, and was deleted here", home.name());
  }

  private void arrive(OpenCollection collection, ShardLocation home, ReplicatedLogs logs) {
    boolean hasLog = logs.onDisk().contains(home.group());
    boolean isComplete = hasLog && home.hasManifest();
    if (lacking.containsKey(home.group()) || !isComplete) {
      if (!hasLog) {
        // What may be left from when it was here before. An interrupted copy goes on.
        home.collection().deleteSubdirectory(ShardLocation.PREFIX + home.shard());
      }
      Consumer<String> fetch =
          isComplete
              ? node -> home.incoming().fetchForLog(logs, node, home.group())
              : node -> home.incoming().fetch(logs.peers(), node, home.group());
      if (!copy(home, fetch)) {
        return;
      }
    }
    home.incoming().settle();
    try {
      open(collection, home, logs);
    } catch (VicinalException e) {
      if (home.isRepairableAfter(e)) {
        collection.withdraw(home.shard(), e);
      }
      throw e;
    }
  }

  private void open(OpenCollection collection, ShardLocation home, ReplicatedLogs logs) {
    // The log says it again if it still lacks entries.
    lacking.remove(home.group());
    // The copy may name schemas that have come meanwhile.
    LocalShard shard =
        home.context()
            .mode()
            .open(collection.home(home.shard()), logs, leader -> lacksEntries(home, leader));
    if (!collection.add(home.shard(), shard)) {
      // What it leaves goes with the next start.
      shard.close();
    }
    unfinished.remove(home.group());
  }

  /**
   * The log of a shard cannot go on: has a newer state come when its collection is followed next.
   */
  void lacksEntries(ShardLocation home, String leader) {
    lacking.put(home.group(), leader);
  }

  /** How many damaged replicas were replaced since the start. */
  long repairs() {
    return repair.completed();
  }

  /** Whether one of the others has sent its state. */
  private boolean copy(ShardLocation home, Consumer<String> fetch) {
    copies.acquireUninterruptibly();
    try {
      for (String node : sources(home)) {
        try {
          fetch.accept(node);
          if (home.incoming().isFurther()) {
            logger.info("the state of {} came from node {}", home.name(), node);
          }
          return true;
        } catch (VicinalException e) {
          // Not yet, as a rule: it opens the shard at the same time.
          logger
              .atLevel(e.code() == ErrorCode.UNAVAILABLE ? Level.DEBUG : Level.WARN)
              .log("the state of {} does not come from node {}", home.name(), node, e);
        }
      }
      return false;
    } finally {
      copies.release();
    }
  }

  private List<String> sources(ShardLocation home) {
    String best = lacking.getOrDefault(home.group(), home.entry().origin().orElse(""));
    List<String> nodes = new ArrayList<>(home.others());
    nodes.sort(Comparator.comparing(node -> !node.equals(best)));
    return nodes;
  }

  /** Returns when nothing is written any more; copies end since the logs were closed before. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
