package io.vicinal.core;

import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.memory.DatabaseMemory;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic work of an embedded collection: seals old writes, deletes expired snapshots,
 * reclaims the space of deleted rows, and runs purges. For one thread at a time.
 */
final class CollectionMaintenance {
  private static final Logger logger = LoggerFactory.getLogger(CollectionMaintenance.class);

  private final String name;
  private final CollectionEngine engine;
  private final LoggedWrites writes;
  private final DatabaseMemory memory;
  private final TimeSource clock;
  private final Duration maxAge;
  private long sealed;
  private long since;
  private long cut;

  CollectionMaintenance(
      String name,
      CollectionEngine engine,
      LoggedWrites writes,
      DatabaseMemory memory,
      DatabaseOptions options) {
    this.name = name;
    this.engine = engine;
    this.writes = writes;
    this.memory = memory;
    this.clock = options.storage().clock();
    this.maxAge = options.maxGrowingAge();
    this.sealed = engine.durableSequence();
    this.since = clock.nanoTime();
  }

  /** Does what is due. A failure is logged: it loses nothing, and others are to have their turn. */
  void run() {
    try {
      engine.snapshots().forgetExpired();
      long now = clock.nanoTime();
      engine.maintenance().recoverSpace(now);
      engine.maintenance().mergeAtRest(now);
      sealWhatIsOld(now);
      cutLog();
      purgeIfDue();
      engine.maintenance().balanceMemory();
    } catch (RuntimeException | Error e) {
      if (engine.hasEnded()) {
        logger.debug("maintenance of collection '{}' ended because it was closed", name, e);
      } else {
        logger.error("maintenance of collection '{}' failed and will be retried", name, e);
      }
    }
  }

  private void purgeIfDue() {
    EnginePurge purge = engine.maintenance().purge();
    if (!writes.isPurging() && (purge.isPending() || purge.isDue())) {
      purge.runLater(() -> writes.purge(memory));
    }
  }

  private void cutLog() {
    long durable = engine.durableSequence();
    if (durable != cut) {
      // First, so that a disk that refuses is not asked every second.
      cut = durable;
      writes.cutLog();
    }
  }

  private void sealWhatIsOld(long now) {
    long durable = engine.durableSequence();
    if (durable != sealed || durable == engine.appliedSequence()) {
      sealed = durable;
      since = now;
    } else if (Duration.ofNanos(now - since).compareTo(maxAge) >= 0) {
      // First, so that a disk that refuses is not asked every second.
      since = now;
      writes.flush();
    }
  }
}
