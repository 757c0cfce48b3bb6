package io.vicinal.cluster.collection;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.replica.StoppedReplica;
import io.vicinal.core.engine.view.KnownDamage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a damaged replica through its repair: withdrawn from requests, closed, replaced by {@link
 * DamagedReplica}, opened, and readmitted once it has caught up. A replica with a {@link
 * HistoryConflict} counts as damaged, and one that has given up its files for lack of room takes
 * the same steps.
 *
 * <p>A replica with {@linkplain KnownDamage#latent latent} damage still works. It is closed only
 * while the others are a majority without it, and is opened again if no copy comes. Its damage
 * stays known then, so the repair is retried.
 *
 * <p>{@link ShardRecovery} calls it, from one thread at a time for each shard.
 */
final class ShardRepair {
  private static final Logger logger = LoggerFactory.getLogger(ShardRepair.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final Semaphore copies;
  private final Map<UUID, Retry> retries = new ConcurrentHashMap<>();
  private final Map<UUID, HistoryConflict> conflicts = new ConcurrentHashMap<>();
  private final AtomicLong completed = new AtomicLong();

  /** When to try again, as of {@link System#nanoTime}, and what the obstacle was. */
  private record Retry(long at, long pauseNanos, String obstacle) {}

  /** The node that a copy came from, and why the replica needed it. */
  private record Copy(String source, String reason) {}

  /** Repairs that take one of some permits while they copy. */
  ShardRepair(Semaphore copies) {
    this.copies = copies;
  }

  /** How many replicas were replaced since the start. */
  long completed() {
    return completed.get();
  }

  /** Whether {@link #advance} has something to do now. */
  boolean isDue(OpenCollection collection, ShardLocation home) {
    if (home.isGone() || home.others().isEmpty()) {
      return false;
    }
    Optional<LocalShard> shard = collection.shard(home.shard());
    if (collection.isWithdrawn(home.shard())) {
      return shard.map(each -> isDamaged(each) || hasCaughtUp(each)).orElse(isPauseOver(home));
    }
    return shard.flatMap(each -> each.engine().damage().latent()).isPresent()
        && home.others().size() > 1
        && isPauseOver(home);
  }

  /**
   * Takes the next step.
   *
   * @param open opens the replica, and adds it to the collection
   */
  void advance(OpenCollection collection, ShardLocation home, ReplicatedLogs logs, Runnable open) {
    Optional<LocalShard> shard = collection.shard(home.shard());
    try {
      if (shard.isEmpty()) {
        openCopy(home, copy(home, logs), open);
      } else if (isDamaged(shard.get())) {
        shard.get().log().resign();
        if (collection.removeIf(home.shard(), now -> true)) {
          shard.get().conflict().ifPresent(found -> conflicts.put(home.group(), found));
          shard.get().close();
          openCopy(home, copy(home, logs), open);
        }
      } else if (collection.isWithdrawn(home.shard())) {
        new DamagedReplica(home).deleteRemains();
        collection.readmit(home.shard());
        logger.info("{} has caught up, and answers requests again", home.name());
      } else if (standDown(collection, home, shard.get(), logs)) {
        replaceOrReopen(collection, home, shard.get(), logs, open);
      }
    } catch (VicinalException e) {
      postpone(home, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      postpone(home, e.toString());
      throw e;
    }
  }

  /**
   * Closes a replica that still works, unless the collection has ended. It asks the others again
   * once it refuses that question itself, so of two that do this at once, at most one closes.
   */
  private static boolean standDown(
      OpenCollection collection, ShardLocation home, LocalShard shard, ReplicatedLogs logs) {
    DamagedReplica replica = new DamagedReplica(home);
    replica.requireAllOthers(logs.peers());
    replica.requireRoom(shard.engine().reader().statistics().bytes());
    shard.log().resign();
    shard.engine().damage().latent().ifPresent(why -> collection.withdraw(home.shard(), why));
    if (!collection.isWithdrawn(home.shard()) || !collection.removeIf(home.shard(), now -> true)) {
      return false;
    }
    try {
      replica.requireAllOthers(logs.peers());
    } catch (VicinalException e) {
      if (!collection.add(home.shard(), shard)) {
        shard.close();
      }
      throw e;
    }
    shard.close();
    return true;
  }

  private void replaceOrReopen(
      OpenCollection collection,
      ShardLocation home,
      LocalShard closed,
      ReplicatedLogs logs,
      Runnable open) {
    Copy copy;
    try {
      copy = copy(home, logs);
    } catch (RuntimeException | Error e) {
      open.run();
      Optional<VicinalException> cause = closed.engine().damage().latent();
      collection.shard(home.shard()).ifPresent(same -> same.engine().damage().recordLatent(cause));
      throw e;
    }
    openCopy(home, copy, open);
  }

  /** A repair is complete, and its pauses end, only once the copy opens. */
  private void openCopy(ShardLocation home, Copy copy, Runnable open) {
    try {
      open.run();
    } catch (VicinalException e) {
      if (home.isDamagedBy(e)) {
        // The state was just verified.
        new DamagedReplica(home).distrustLog();
      }
      throw e;
    }
    logger.warn(
        "{} {}, and was replaced by a copy from node {}",
        home.name(),
        copy.reason(),
        copy.source());
    completed.incrementAndGet();
    retries.remove(home.group());
  }

  private Copy copy(ShardLocation home, ReplicatedLogs logs) {
    copies.acquireUninterruptibly();
    try {
      HistoryConflict conflict = conflicts.get(home.group());
      String reason = new StoppedReplica(home).hasGivenUpFiles() ? "had no state" : "was damaged";
      return conflict == null
          ? new Copy(new DamagedReplica(home).replace(logs), reason)
          : new Copy(giveUp(home, logs, conflict), "had a conflicting history");
    } finally {
      copies.release();
    }
  }

  private String giveUp(ShardLocation home, ReplicatedLogs logs, HistoryConflict conflict) {
    String source = new DamagedReplica(home).replaceHistory(logs, conflict);
    conflicts.remove(home.group());
    logger.error(
        "{} gave up the writes in its log {}, which the majority of its"
            + " replicas does not have; {}",
        home.name(),
        conflict.entries(),
        conflict.remedy());
    return source;
  }

  /** Forgets the repair of a replica that has moved away. */
  void cancel(ShardLocation home) {
    conflicts.remove(home.group());
    retries.remove(home.group());
  }

  private void postpone(ShardLocation home, String obstacle) {
    Retry last = retries.get(home.group());
    if (last == null || !last.obstacle().equals(obstacle)) {
      logger.warn("{} is not repaired yet: {}", home.name(), obstacle);
    }
    long pause =
        last == null
            ? FIRST_PAUSE.toNanos()
            : Math.min(2 * last.pauseNanos(), LONGEST_PAUSE.toNanos());
    retries.put(home.group(), new Retry(System.nanoTime() + pause, pause, obstacle));
  }

  private boolean isPauseOver(ShardLocation home) {
    Retry retry = retries.get(home.group());
    return retry == null || System.nanoTime() - retry.at() >= 0;
  }

  private static boolean isDamaged(LocalShard shard) {
    return shard.fault().isPresent();
  }

  private static boolean hasCaughtUp(LocalShard shard) {
    return shard.ready().isDone()
        && !shard.ready().isCompletedExceptionally()
        && shard.log().status().isReady();
  }
}
