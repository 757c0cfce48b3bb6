package io.vicinal.cluster.replica;

import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the log of one replica lose every entry before a given one, and never waits. For one thread
 * at a time.
 *
 * <p>A log is trimmed by whole files, up to the engine's durable position, and keeps its last
 * entry. So each replica
 *
 * <ol>
 *   <li>closes the open file of its log,
 *   <li>has the leader log a step without an effect, which advances the engine beyond that file,
 *   <li>makes a checkpoint, and
 *   <li>trims, after {@link #GRACE} also what another replica lacks.
 * </ol>
 */
public final class LogTrim {
  private static final Logger logger = LoggerFactory.getLogger(LogTrim.class);

  /** For how long entries stay for a replica that lags. Without them it copies the whole shard. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** After this time an attempt that has not had its effect is made anew. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  /** No decision has this number. */
  private static final Step NO_EFFECT = new Step.Finish(0);

  private final LocalShard shard;
  private final CollectionEngine engine;
  private @Nullable Attempt attempt;
  private long trimmedFor = -1;

  /**
   * Describes one attempt to trim the log before an entry.
   *
   * @param beyond completes with a position of the engine that is beyond the closed file
   */
  private record Attempt(long entry, long since, CompletableFuture<Long> beyond) {}

  /** Trims nothing yet. */
  public LogTrim(LocalShard shard) {
    this.shard = shard;
    this.engine = shard.engine();
  }

  /** Takes the step that is due at a time in nanoseconds, and returns whether none is left. */
  public boolean advance(long entry, long now) {
    if (entry > 0 && trimmedFor != entry && shard.log().hasEntriesBefore(entry)) {
      trim(entry, now);
      return false;
    }
    trimmedFor = entry;
    return true;
  }

  /** Whether the last call of {@link #advance} has found no entry before this one. */
  boolean isDone(long entry) {
    return trimmedFor == entry;
  }

  private void trim(long entry, long now) {
    Attempt present = attempt;
    if (present == null
        || present.entry() != entry
        || present.beyond().isCompletedExceptionally()
        || now - present.since() > RETRY.toNanos()) {
      shard.log().roll();
      attempt =
          new Attempt(
              entry, now, submit(shard, NO_EFFECT).thenApply(done -> engine.appliedSequence()));
    } else if (!present.beyond().isDone()) {
      logger.debug("{} waits for the leader before it trims its log", shard.name());
    } else if (engine.durableSequence() < present.beyond().join()) {
      engine.maintenance().sealLater();
    } else if (now - present.since() < GRACE.toNanos()) {
      shard.log().trim();
    } else {
      shard.log().trimRegardless();
    }
  }

  /** A refusal comes as the result, also if it is known at once. */
  static CompletableFuture<StepOutcome> submit(LocalShard shard, Step step) {
    return CompletableFuture.completedFuture(step).thenCompose(shard.writer()::step);
  }
}
