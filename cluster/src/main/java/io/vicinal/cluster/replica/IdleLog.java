package io.vicinal.cluster.replica;

import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.log.LogPosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the last file of the log of an idle shard, which can be many times the size of its records.
 *
 * <p>A log is trimmed by whole files, and keeps its last entry. So where most of it is sealed, each
 * replica seals the rest and closes the file. The leader then logs an entry without an effect,
 * which begins the next file, and each replica trims until the closed one is gone.
 *
 * <p>A file whose last entry did not advance the engine stays until a later write is sealed: a
 * restart replays from the engine's position, and takes a gap there for lost entries.
 *
 * <p>For one thread.
 */
final class IdleLog {
  private static final Logger logger = LoggerFactory.getLogger(IdleLog.class);

  /** Before a file is closed, and again before the next begins, so that all replicas close it. */
  static final Duration PAUSE = Duration.ofSeconds(10);

  /** The pauses between attempts to trim double from the first to the longest. */
  private static final long FIRST_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long LONGEST_RETRY_NANOS = Duration.ofMinutes(10).toNanos();

  /** Less than this is not worth a file. */
  private static final long LEAST_BYTES = 256 << 10;

  private enum Step {
    ROLL,
    APPEND,
    TRIM,
    NONE
  }

  private final String name;
  private final CollectionEngine engine;
  private final ReplicatedLog log;
  private LogPosition applied = LogPosition.START;
  private LogPosition durable = LogPosition.START;
  private Step next = Step.NONE;
  private long dueAt;
  private long retryNanos;

  IdleLog(String name, CollectionEngine engine, ReplicatedLog log) {
    this.name = name;
    this.engine = engine;
    this.log = log;
  }

  /**
   * Takes the step that is due.
   *
   * @param unsealedBytes of the entries that the engine does not have on disk
   * @param isTrimmed whether the log keeps no file for another replica
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  void run(long unsealedBytes, boolean isTrimmed, long now) {
    if (!engine.applied().equals(applied) || !engine.durable().equals(durable)) {
      schedule(Step.ROLL, now);
    } else if (next == Step.ROLL && isTrimmed && now - dueAt >= 0) {
      next = Step.NONE;
      // Overlays take too long for this thread. Their own checkpoint schedules this step again.
      if (isMostlySealed(unsealedBytes) && !engine.maintenance().hasOverlays()) {
        engine.checkpoint();
        log.roll();
        schedule(Step.APPEND, now);
      }
    } else if (next == Step.APPEND && now - dueAt >= 0) {
      retryNanos = FIRST_RETRY_NANOS;
      trimLater(now);
      CompletableFuture<?> unused =
          log.submit(FreezeEntries.noOp().encode())
              .whenComplete((entry, refusal) ->
                  // Every replica but the leader is refused.
                  logger.debug("the idle log of {} was asked for a new file", name, refusal));
    } else if (next == Step.TRIM && now - dueAt >= 0) {
      // The entry does not advance the engine, so nothing else would trim.
      trimLater(now);
      if (isMostlySealed(unsealedBytes)) {
        log.trim();
      } else {
        next = Step.NONE;
      }
    }
  }

  private boolean isMostlySealed(long unsealedBytes) {
    return log.storage().bytes() - unsealedBytes >= Math.max(LEAST_BYTES, unsealedBytes);
  }

  private void trimLater(long now) {
    next = Step.TRIM;
    dueAt = now + retryNanos;
    retryNanos = Math.min(2 * retryNanos, LONGEST_RETRY_NANOS);
  }

  private void schedule(Step step, long now) {
    applied = engine.applied();
    durable = engine.durable();
    next = step;
    dueAt = now + PAUSE.toNanos();
  }
}
