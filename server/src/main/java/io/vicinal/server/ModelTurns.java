package io.vicinal.server;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.memory.MemoryLimits;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Limits how many calls of local models run at once, because a running model takes native memory
 * that no budget counts. Thread safe.
 */
final class ModelTurns {

  /** So many texts are computed in one turn; then other requests have theirs. */
  static final int TEXTS_PER_TURN = 8;

  private final Semaphore turns = new Semaphore(concurrentCalls(), true);

  /** Writes get half of the turns at most, so searches keep the other processors. */
  private final Semaphore turnsOfWrites = new Semaphore(Math.max(1, concurrentCalls() / 2), true);

  <T> T ofSearch(Supplier<T> call) {
    return inTurn(turns, call);
  }

  <T> T ofWrite(Supplier<T> call) {
    return inTurn(turnsOfWrites, () -> inTurn(turns, call));
  }

  /** One for each processor, and at most two for each GiB of a memory limit. */
  private static int concurrentCalls() {
    long fitting = MemoryLimits.launcherLimit().orElse(Long.MAX_VALUE) / (512 << 20);
    return (int) Math.min(Runtime.getRuntime().availableProcessors(), Math.max(2, fitting));
  }

  private static <T> T inTurn(Semaphore turns, Supplier<T> work) {
    turns.acquireUninterruptibly();
    try {
      RequestMeter.current().requireWanted();
      return work.get();
    } finally {
      turns.release();
    }
  }
}
