package io.vicinal.core.engine.growing;

import io.vicinal.api.VectorField;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Holds the index of one field of a growing segment while its rows are linked behind the writer.
 *
 * <p>A run that fails may leave a node half linked. Searches can bear that, as they do during a
 * run, but no later run or file can: the graph is given up, and all rows are the tail again.
 *
 * <p>Any thread; {@link #link} only with the {@link #linking} lock.
 */
public final class GrowingIndex {
  /** Below this many rows a thread, handing work over costs more than it saves. */
  private static final int ROWS_PER_THREAD = 64;

  /** A narrower vector takes about as long to link, and to pass in a scan, as one of these. */
  private static final int LEAST_COMPONENTS = 128;

  /** Failures make runs no shorter than this, which are linked without working memory. */
  private static final int SHORT_RUN = 512;

  private final VectorField field;
  private final boolean isScanned;
  private final ReentrantLock linking = new ReentrantLock();
  private volatile VectorIndexBuilder builder;
  private volatile boolean abandoned;

  /** Rows of a run at most; less after a failure, as a run's working memory grows with it. */
  private int longestRun = Integer.MAX_VALUE;

  GrowingIndex(VectorField field, VectorIndexFormat format, long seed) {
    this.field = field;
    this.isScanned = format.staysOnDisk();
    this.builder = format.builder(field, seed);
  }

  VectorIndex index() {
    return builder.index();
  }

  VectorIndexBuilder builder() {
    return builder;
  }

  /** Stores rows, which are linked later. For the writer. */
  void append(VectorSource source, int count) {
    builder.append(source, count);
  }

  ReentrantLock linking() {
    return linking;
  }

  /** The memory of the index once all rows are linked. */
  long bytes() {
    return builder.memoryBytes();
  }

  /** Rows that wait to be linked. */
  int tailRows() {
    return abandoned ? 0 : index().tail();
  }

  /** The size of the tail, in components. */
  long tail() {
    return components(tailRows());
  }

  /** The size of the rows that every search scans until they are sealed, in components. */
  long scanned() {
    return isScanned ? size() : 0;
  }

  /** The size of all rows, in components. */
  long size() {
    return components(index().size());
  }

  /**
   * Reserves the working memory of the next run, and says how many rows that has: all that wait if
   * there is room, otherwise fewer. It never waits, as a short run needs none.
   */
  int reserveRun(Reservation working, int threads) {
    int rows = Math.min(tailRows(), longestRun);
    while (!working.tryResizeOrPreempt(builder.runBytes(rows, threads))) {
      rows /= 2;
    }
    return rows;
  }

  /**
   * Links the first rows that wait, as one run.
   *
   * @param between is called between short steps of the run
   * @return the size of the run, in components; 0 if the index was abandoned before its end
   * @throws io.vicinal.api.VicinalException also when the lifetime ends
   */
  long link(int rows, SharedWork work, Lifetime lifetime, Runnable between) {
    if (rows == 0) {
      return 0;
    }
    int sharers = Math.max(1, Math.min(work.threads(), rows / ROWS_PER_THREAD));
    try {
      builder.indexTail(
          rows,
          new SharedWork(work.name(), work.executor(), sharers, work.yields()),
          () -> {
            requireWanted(lifetime);
            between.run();
          });
      return components(rows);
    } catch (RuntimeException | Error e) {
      if (abandoned) {
        // Whatever ended the run, nobody needs the graph.
        return 0;
      }
      if (!lifetime.hasEnded()) {
        longestRun = Math.max(SHORT_RUN, rows / 2);
        builder = builder.restart();
      }
      throw e;
    }
  }

  /** Cancels the run under way and all later ones. Searches go on. */
  void abandon() {
    abandoned = true;
  }

  private void requireWanted(Lifetime lifetime) {
    lifetime.requireOpen();
    if (abandoned) {
      throw new IllegalStateException("the segment was dropped");
    }
  }

  private long components(int rows) {
    return (long) rows * Math.max(LEAST_COMPONENTS, field.dimension());
  }
}
