package io.vicinal.cluster.replica;

import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.log.LogPosition;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft log of a shard short. It trims entries that the engine has on disk, and forces a
 * checkpoint when a restart would have too many bytes, or too old entries, to replay. It also lets
 * the engine reclaim the space of dead rows.
 *
 * <p>A limit on rows would not do: deletes never fill a segment, so their log would grow for ever.
 * For one thread.
 */
public final class LogMaintenance {
  private static final Logger logger = LoggerFactory.getLogger(LogMaintenance.class);

  private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  private final String name;
  private final CollectionEngine engine;
  private final ReplicatedLog log;
  private final LongSupplier appliedBytes;
  private final long maxBytes;
  private final Duration maxAge;
  private final IdleLog idle;
  private LogPosition seen;
  private LogPosition trimmed = LogPosition.START;
  private long bytesThen;
  private long since;
  private long notBefore;

  /**
   * The maintenance of a shard that was just opened.
   *
   * @param appliedBytes the bytes of all entries applied beyond the present durable position
   * @param now a time in nanoseconds, as of {@link System#nanoTime}
   */
  LogMaintenance(
      String name,
      CollectionEngine engine,
      ReplicatedLog log,
      LongSupplier appliedBytes,
      ShardedOptions options,
      long now) {
    this.name = name;
    this.engine = engine;
    this.log = log;
    this.appliedBytes = appliedBytes;
    this.maxBytes = options.replay().bytes();
    this.maxAge = options.replay().age();
    this.idle = new IdleLog(name, engine, log);
    this.seen = engine.durable();
    this.since = now;
    this.notBefore = now;
  }

  /**
   * Does what is due at a time in nanoseconds. It does not throw, because other shards are to have
   * their turn: what fails is logged, and is tried again when it is due again.
   */
  public void run(long now) {
    try {
      if (log.status().failure().isEmpty()) {
        engine.maintenance().recoverSpace(now);
        engine.maintenance().mergeAtRest(now);
        idle.run(appliedBytes.getAsLong() - bytesThen, trimmed.equals(engine.durable()), now);
      }
      keepShort(now);
      engine.maintenance().balanceMemory();
    } catch (Throwable e) {
      if (!engine.hasEnded()) {
        logger.error("maintenance of the log of {} failed and will be retried", name, e);
      }
    }
  }

  private void keepShort(long now) {
    LogPosition durable = engine.durable();
    if (!durable.equals(seen)) {
      // What was applied while a segment was sealed is counted as if it were in it.
      seen = durable;
      notBefore = now;
      bytesThen = appliedBytes.getAsLong();
      since = now;
    } else if (durable.equals(engine.applied())) {
      // The bytes stay: they may be of an entry that is being applied, or of its first slices.
      since = now;
    } else if (isDue(now)) {
      checkpoint(now);
    }
    LogPosition sealed = engine.durable();
    if (sealed.isAfter(trimmed) && log.trim()) {
      trimmed = sealed;
    }
  }

  private boolean isDue(long now) {
    boolean due = appliedBytes.getAsLong() - bytesThen > maxBytes || now - since > maxAge.toNanos();
    return due && now - notBefore >= 0 && log.status().failure().isEmpty();
  }

  private void checkpoint(long now) {
    if (engine.maintenance().hasOverlays()) {
      // The logs of other shards wait for this thread. A success ends the pause.
      notBefore = now + RETRY_NANOS;
      engine.maintenance().sealLater();
      return;
    }
    try {
      engine.checkpoint();
    } catch (RuntimeException | Error e) {
      if (engine.hasEnded()) {
        logger.debug("sealing {} ended because it was closed", name, e);
        return;
      }
      // Nothing is lost: the log still has the entries.
      notBefore = now + RETRY_NANOS;
      logger.error("sealing {} failed and will be retried in a minute", name, e);
    }
  }
}
