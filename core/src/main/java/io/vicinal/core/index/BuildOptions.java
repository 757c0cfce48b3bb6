package io.vicinal.core.index;

import io.vicinal.core.vector.SharedWork;
import java.util.concurrent.Executor;

/**
 * Says what building an index may use.
 *
 * @param work the threads
 * @param memory how much heap, for a merge
 * @param beforeRow is called between short steps, by any of the threads; what it throws ends the
 *     build
 */
public record BuildOptions(SharedWork work, BuildMemory memory, Runnable beforeRow) {
  /**
   * About the heap that a format may take for each thread beside the caller's. It is not in the
   * format's estimates: whoever hands out the threads leaves room for it.
   */
  public static final int THREAD_BYTES = 6 << 20;

  /** Builds on the caller's thread, as fast as it can. */
  public static BuildOptions onCaller(Runnable beforeRow) {
    return new BuildOptions(
        SharedWork.onCaller("building an index"), BuildMemory.COPIES, beforeRow);
  }

  /** These with the free threads of an executor, up to so many with the caller's. */
  public BuildOptions with(Executor executor, int threads) {
    return new BuildOptions(new SharedWork(work.name(), executor, threads), memory, beforeRow);
  }

  /** These with other threads. */
  public BuildOptions with(SharedWork other) {
    return new BuildOptions(other, memory, beforeRow);
  }

  /** These with another share of the heap. */
  public BuildOptions with(BuildMemory other) {
    return new BuildOptions(work, other, beforeRow);
  }
}
