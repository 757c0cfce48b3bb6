package io.vicinal.cluster.replica;

import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.CollectionEngine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says when a local shard is ready, and keeps the high-water mark of its log from then on.
 *
 * <p>A shard is ready when it has applied everything that was acknowledged before it was opened,
 * and has recorded that on disk. From then on, a missing log cannot pass for a new one. Thread
 * safe.
 */
final class ShardReadiness {
  private static final Logger logger = LoggerFactory.getLogger(ShardReadiness.class);

  /** What happens when the disk refuses to record that the shard is ready. */
  enum OnDiskFailure {
    /** Whoever waits for the shard is told. */
    FAIL,
    /** The shard stays unready, and maintenance tries again. */
    RETRY
  }

  private final ShardLocation home;
  private final CollectionEngine engine;
  private final HighWaterMark mark;
  private final long copiedState;
  private final OnDiskFailure onDiskFailure;
  private final CompletableFuture<Void> replayed;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private boolean closed;

  /**
   * The readiness of a replica; {@link #start} comes next.
   *
   * @param copiedState the last entry of a state that came from another member, 0 if none did
   */
  ShardReadiness(OpenReplica replica, long copiedState, OnDiskFailure onDiskFailure) {
    this.home = replica.home();
    this.engine = replica.engine();
    this.mark = replica.mark();
    this.copiedState = copiedState;
    this.onDiskFailure = onDiskFailure;
    this.replayed = replica.log().ready();
  }

  /** Has the shard become ready as soon as its log is. */
  void start() {
    CompletableFuture<?> unused =
        replayed.whenComplete((nothing, failure) -> {
          if (failure == null) {
            becomeReady();
          } else {
            ready.completeExceptionally(failure);
          }
        });
  }

  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Writes down how far the log went by now, if that can be written. */
  void advanceHighWaterMark() {
    if (ready.isDone()) {
      mark.advance(settled());
    } else if (replayed.isDone() && !replayed.isCompletedExceptionally()) {
      becomeReady();
    }
  }

  /** Writes nothing more, since the directory may be deleted. */
  synchronized void close() {
    closed = true;
    mark.close();
  }

  /** Outside the monitor, since those who wait go on in this thread. */
  private void becomeReady() {
    try {
      if (recordIfOpen()) {
        ready.complete(null);
      } else {
        ready.completeExceptionally(CloseReason.CLOSED.error(home.name()));
      }
    } catch (RuntimeException | Error e) {
      if (onDiskFailure == OnDiskFailure.FAIL) {
        ready.completeExceptionally(e);
      } else if (!hasWarned.getAndSet(true)) {
        logger.warn("{} is not ready, and will be retried", home.name(), e);
      }
    }
  }

  /** The log's thread may come here after the shard was closed, and its directory unlocked. */
  private synchronized boolean recordIfOpen() {
    if (!closed) {
      engine.maintenance().deleteOrphans();
      mark.begin(settled(), copiedState);
      home.context().begun().add(home.group());
    }
    return !closed;
  }

  /** What is applied was durable before. */
  private long settled() {
    return engine.applied().sequenceNumber();
  }
}
