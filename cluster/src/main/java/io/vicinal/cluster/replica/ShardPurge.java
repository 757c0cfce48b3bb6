package io.vicinal.cluster.replica;

import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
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
 * the purge's. A log is trimmed by whole files, up to the engine's durable position, and keeps its
 * last entry. So each replica
 *
 * <ol>
 *   <li>closes the open file of its log,
 *   <li>has the leader log a step without an effect, which advances the engine beyond that file,
 *   <li>makes a checkpoint, and
 *   <li>trims, after {@link #GRACE} also what another replica lacks.
 * </ol>
 */
public final class ShardPurge {
  private static final Logger logger = LoggerFactory.getLogger(ShardPurge.class);

  /** For how long entries stay for a replica that lags. Without them it copies the whole shard. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** After this time an attempt that has not had its effect is made anew. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  /** No decision has this number. */
  private static final Step NO_EFFECT = new Step.Finish(0);

  private final LocalShard shard;
  private final CollectionEngine engine;
  private final EnginePurge files;
  private @Nullable Attempt attempt;
  private long trimmedFor = -1;
  private OptionalLong requestedAt = OptionalLong.empty();

  /**
   * Of trimming the log.
   *
   * @param entry that of the purge
   * @param beyond completes with a position of the engine that is beyond the closed file
   */
  private record Attempt(long entry, long since, CompletableFuture<Long> beyond) {}

  ShardPurge(LocalShard shard, CollectionEngine engine) {
    this.shard = shard;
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
    return !files.isPending() && trimmedFor == files.lastEntry();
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
    if (entry > 0 && trimmedFor != entry && shard.log().hasEntriesBefore(entry)) {
      trim(entry, now);
      return;
    }
    trimmedFor = entry;
    boolean isRewritten = files.isPending() && files.isRewritten(entry);
    if (isRewritten && engine.maintenance().exchange().isPurged(entry)) {
      files.finish(entry);
      logger.info("{} is purged up to entry {}", shard.name(), entry);
    } else if (isRewritten || !files.isPending()) {
      // An object store that is down must not keep later deletes on the disks.
      beginIfDue(now);
    }
  }

  private void trim(long entry, long now) {
    Attempt present = attempt;
    if (present == null
        || present.entry() != entry
        || present.beyond().isCompletedExceptionally()
        || now - present.since() > RETRY.toNanos()) {
      shard.log().roll();
      attempt =
          new Attempt(entry, now, submit(NO_EFFECT).thenApply(done -> engine.appliedSequence()));
    } else if (!present.beyond().isDone()) {
      logger.debug("the purge of {} waits for the leader", shard.name());
    } else if (engine.durableSequence() < present.beyond().join()) {
      engine.maintenance().sealLater();
    } else if (now - present.since() < GRACE.toNanos()) {
      shard.log().trim();
    } else {
      shard.log().trimRegardless();
    }
  }

  private void beginIfDue(long now) {
    boolean mayAsk = requestedAt.isEmpty() || now - requestedAt.getAsLong() > GRACE.toNanos();
    if (mayAsk && files.isDue() && shard.isLeader()) {
      requestedAt = OptionalLong.of(now);
      CompletableFuture<?> unused =
          submit(new Step.Purge(engine.schemas().history().current().id()))
              .whenComplete((done, refusal) -> warnOf(refusal));
    }
  }

  private void warnOf(@Nullable Throwable refusal) {
    if (refusal != null) {
      String reason = FutureValue.cause(refusal).getMessage();
      logger.warn("the purge of {} is due, and will be retried: {}", shard.name(), reason);
    }
  }

  /** A refusal comes as the result, also if it is known at once. */
  private CompletableFuture<StepOutcome> submit(Step step) {
    return CompletableFuture.completedFuture(step).thenCompose(shard.writer()::step);
  }
}
