package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.peer.DigestStep;
import io.vicinal.cluster.peer.DigestStep.Progress;
import io.vicinal.core.engine.collection.CollectionEngine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Serves the {@linkplain DigestStep steps} of the comparisons that one replica takes part in.
 * Thread safe.
 */
final class ReplicaDigests implements AutoCloseable {
  /** After this time without a step, the node that compares is taken to be gone. */
  private static final Duration ABANDONED = Duration.ofMinutes(1);

  private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(5);

  private final CollectionEngine engine;
  private final Map<UUID, DigestSession> sessions = new ConcurrentHashMap<>();

  /** Held while an entry is applied. It is fair, so that a busy log lets a session begin. */
  private final ReentrantLock applying = new ReentrantLock(true);

  private volatile boolean closed;

  ReplicaDigests(CollectionEngine engine) {
    this.engine = engine;
  }

  /** Applies an entry, and offers the state after it to every session. */
  ByteBuffer around(Supplier<ByteBuffer> entry) {
    applying.lock();
    try {
      ByteBuffer result = entry.get();
      sessions.values().forEach(DigestSession::offerState);
      return result;
    } finally {
      applying.unlock();
    }
  }

  /**
   * Takes a step.
   *
   * @param applied completes when an entry is applied
   */
  CompletableFuture<Progress> answer(
      DigestStep step, LongFunction<CompletableFuture<Void>> applied) {
    if (step.action() == DigestStep.Action.BEGIN) {
      begin(step.comparison());
    }
    DigestSession session = sessions.get(step.comparison());
    if (session == null || session.isCancelled()) {
      end(step.comparison());
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the replica has ended the comparison");
    }
    switch (step.action()) {
      case BEGIN -> {}
      case CHOOSE -> session.choose(step.argument());
      case READ -> session.read(step.argument());
      case END -> end(step.comparison());
    }
    Progress progress = session.progress();
    return step.action() == DigestStep.Action.CHOOSE
        ? Futures.inTime(applied.apply(step.argument()), "entry " + step.argument())
            .thenApply(nothing -> progress)
        : CompletableFuture.completedFuture(progress);
  }

  private void begin(UUID comparison) {
    lockBetweenEntries();
    try {
      if (engine.maintenance().purge().isPending()) {
        // The session would keep the files that the purge is about to delete.
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the replica is being purged");
      }
      sessions.computeIfAbsent(comparison, each -> new DigestSession(engine)).offerState();
    } finally {
      applying.unlock();
    }
    if (closed) {
      end(comparison);
    }
  }

  private void lockBetweenEntries() {
    try {
      if (!applying.tryLock(ENTRY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the replica is busy with a log entry");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted before a comparison", e);
    }
  }

  private void end(UUID comparison) {
    Optional.ofNullable(sessions.remove(comparison)).ifPresent(DigestSession::close);
  }

  /** Ends the sessions that nobody continues, as of a time of {@link System#nanoTime}. */
  void endAbandoned(long now) {
    sessions.forEach((comparison, session) -> {
      if (session.isCancelled() || now - session.usedAt() > ABANDONED.toNanos()) {
        end(comparison);
      }
    });
  }

  /** Has every session end at its next step or at {@link #endAbandoned}. It never waits. */
  void cancelAll() {
    sessions.values().forEach(DigestSession::cancel);
  }

  @Override
  public void close() {
    closed = true;
    cancelAll();
    sessions.keySet().forEach(this::end);
  }
}
