package io.vicinal.cluster.replica;

import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.transaction.Step;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the purges of one replica, and as the leader begins those that the collection's
 * property makes due. It never waits: each call of {@link #run} takes the step that is possible.
 * Thread safe.
 *
 * <p>The engine rewrites its files in the background. Meanwhile the log loses every entry before
 * the purge's.
 */
public final class ShardPurge {
  private static final Logger logger = LoggerFactory.getLogger(ShardPurge.class);

  /** The pause between two requests for a purge that is due. */
  private static final Duration BETWEEN_REQUESTS = Duration.ofSeconds(10);

  private final LocalShard shard;
  private final LogTrim trim;
  private final CollectionEngine engine;
  private final EnginePurge files;
  private OptionalLong requestedAt = OptionalLong.empty();

  ShardPurge(LocalShard shard, CollectionEngine engine) {
    this.shard = shard;
    this.trim = new LogTrim(shard);
    this.engine = engine;
    this.files = engine.maintenance().purge();
  }

  /**
   * Takes the step that is due at a time in nanoseconds. It does not throw, because other shards
   * are to have their turn.
   */
  public void run(long now) {
    try {
      advance(now);
    } catch (RuntimeException e) {
      if (!engine.hasEnded()) {
        logger.error("the purge of {} failed and will be retried", shard.name(), e);
      }
    }
  }

  /** Whether nothing is left to do for the last purge that this replica knows of. */
  public synchronized boolean isFinished() {
    return !files.isPending() && trim.isDone(files.lastEntry());
  }

  private synchronized void advance(long now) {
    if (!shard.isReady()) {
      return;
    }
    long entry = files.lastEntry();
    if (files.isPending() && !files.isRewritten(entry)) {
      files.runLater(() -> files.rewrite(entry));
    }
    // Also if none is pending: the state may be a copy from a replica that had finished.
    if (!trim.advance(entry, now)) {
      return;
    }
    boolean isRewritten = files.isPending() && files.isRewritten(entry);
    if (isRewritten && engine.maintenance().exchange().isPurged(entry)) {
      files.finish(entry);
      logger.info("{} is purged up to entry {}", shard.name(), entry);
    } else if (isRewritten || !files.isPending()) {
      // An object store that is down must not keep later deletes on the disks.
      beginIfDue(now);
    }
  }

  private void beginIfDue(long now) {
    boolean mayAsk =
        requestedAt.isEmpty() || now - requestedAt.getAsLong() > BETWEEN_REQUESTS.toNanos();
    if (mayAsk && files.isDue() && shard.isLeader()) {
      requestedAt = OptionalLong.of(now);
      CompletableFuture<?> unused =
          LogTrim.submit(shard, new Step.Purge(engine.schemas().history().current().id()))
              .whenComplete((done, refusal) -> warnOf(refusal));
    }
  }

  private void warnOf(@Nullable Throwable refusal) {
    if (refusal != null) {
      String reason = FutureValue.cause(refusal).getMessage();
      logger.warn("the purge of {} is due, and will be retried: {}", shard.name(), reason);
    }
  }
}
