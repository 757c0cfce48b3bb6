package io.vicinal.core.engine.growing;

import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.memory.MemoryLimits;
import io.vicinal.core.vector.SharedWork;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Holds the threads that build indexes and open the segments of a collection.
 *
 * @param executor is shared by engines, and its threads may be busy for seconds; no task waits for
 *     one that has not begun
 * @param threads how many work on a run at most, the caller included
 */
public record IndexBuilders(Executor executor, int threads) {
  /**
   * The scratch memory of the threads that help a seal or a merge takes at most the heap divided by
   * this. It lies in the part that the memory budget leaves free, so that help never displaces an
   * index, and never keeps a merge from fitting.
   */
  private static final int HEAP_SHARE = 32;

  /**
   * The threads of a seal or a merge: all, as far as the heap has room for their scratch memory.
   * They take turns, so that the linking of a tail, which writers wait for, goes first.
   *
   * @param isSearched whether half of them are to leave their processors to searches
   */
  public SharedWork forSegments(MemoryLimits memory, BooleanSupplier isSearched) {
    long affordable = 1 + memory.heap() / HEAP_SHARE / BuildOptions.THREAD_BYTES;
    return new SharedWork(
            "building an index", executor, (int) Math.min(threads, affordable), isSearched)
        .inTurns();
  }

  /** Reads parts with the numbers {@code 0..count − 1}, several at once. */
  public void readAll(int count, IntConsumer read) {
    if (threads == 1 || count < 2) {
      IntStream.range(0, count).forEach(read);
    } else {
      new SharedWork("reading segments", executor, Math.min(threads, count)).each(0, count, read);
    }
  }
}
