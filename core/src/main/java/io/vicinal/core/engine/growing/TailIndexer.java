package io.vicinal.core.engine.growing;

import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.vector.SharedWork;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the graphs of an engine's growing segments behind its writer, and keeps their tail
 * bounded. The tail is measured in components, rows times dimension, as is the time of its scan.
 *
 * <ol>
 *   <li>A task on the build executor links all that waits in an index as one run, since long runs
 *       are cheaper by the row, and then queues up again behind the tasks of other engines.
 *   <li>While the tail is full, writes wait for their {@link #turn} before they are logged.
 *   <li>What is in the log cannot wait for a turn: on a follower, in a replay, in a large commit.
 *       At twice the full size, the thread that applies entries links, or waits for the run.
 *   <li>The thread that seals a segment links what is left of it.
 * </ol>
 *
 * <p>So no thread waits for a task that has not begun. Thread safe. Lock order: the monitor of
 * {@code Checkpoints}, then an index's lock; no run holds the state's monitor.
 */
public final class TailIndexer {
  private static final Logger logger = LoggerFactory.getLogger(TailIndexer.class);

  /** About 100,000 rows of 128 components, whose codes are scanned in a few milliseconds. */
  public static final long FULL_TAIL = 3L << 22;

  private static final Duration RETRY = Duration.ofSeconds(1);

  /** The engine counts as being searched for about so long after a search. */
  private static final long SEARCHED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String location;
  private final IndexBuilders builders;
  private final Lifetime lifetime;
  private final MemoryBudget budget;
  private final long full;
  private final BackPressure pressure;
  private final ProcessorYield processor = new ProcessorYield();

  /** Those of the segments that are not sealed, the oldest first. */
  private volatile List<GrowingIndex> indexes = List.of();

  /** Whether the task is queued, runs, or waits to be retried. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** Whether there was a search since the last run began. */
  private volatile boolean searched;

  /** When the engine stops counting as being searched, as of {@link System#nanoTime}. */
  private volatile long searchedUntil = System.nanoTime();

  /**
   * A linker of no index yet.
   *
   * @param location of the engine, for messages
   * @param lifetime whose end cancels the runs
   * @param budget gives runs their working memory, from the share of merges
   * @param full the size of a full tail
   */
  public TailIndexer(
      String location, IndexBuilders builders, Lifetime lifetime, MemoryBudget budget, long full) {
    this.budget = budget;
    this.location = location;
    this.builders = builders;
    this.lifetime = lifetime;
    this.full = full;
    this.pressure = new BackPressure(full, System.nanoTime());
  }

  /** Links these from now on, and abandons the others. One thread at a time. */
  public void follow(List<GrowingIndex> growing) {
    indexes.stream().filter(index -> !growing.contains(index)).forEach(GrowingIndex::abandon);
    indexes = growing;
  }

  /** Applies an entry when there is room for it, and has its rows linked. One thread at a time. */
  public <T> T append(Supplier<T> entry) {
    makeRoom();
    List<GrowingIndex> growing = indexes;
    long before = size(growing);
    T outcome = entry.get();
    pressure.appended(size(growing) - before, tail(), System.nanoTime());
    linkLater();
    return outcome;
  }

  /** Completes when the next write may be logged, in a thread that must not be kept long. */
  public CompletableFuture<Void> turn() {
    return pressure.turn();
  }

  /** Links all rows of indexes that get no more. */
  public void finish(Collection<GrowingIndex> frozen) {
    try {
      for (GrowingIndex index : frozen) {
        while (index.tailRows() > 0) {
          awaitAndLink(index, 0);
        }
      }
    } finally {
      linkLater();
    }
  }

  /** Vectors that wait to be linked. */
  public long tailRows() {
    return indexes.stream().mapToLong(GrowingIndex::tailRows).sum();
  }

  /** Notes that the engine is searched. */
  public void searched() {
    pressure.searched();
    if (!searched) {
      searched = true;
    }
    long until = System.nanoTime() + SEARCHED_NANOS;
    // Written rarely, because all searching threads come here.
    if (until - searchedUntil > SEARCHED_NANOS / 10) {
      searchedUntil = until;
    }
  }

  /** Whether there was a search in about the last second. */
  public boolean isSearched() {
    return searchedUntil - System.nanoTime() > 0;
  }

  /** Lets go of the indexes, and of the writers that wait. */
  public void close() {
    follow(List.of());
    pressure.release();
  }

  private long tail() {
    return indexes.stream().mapToLong(GrowingIndex::tail).sum();
  }

  private static long size(List<GrowingIndex> some) {
    return some.stream().mapToLong(GrowingIndex::size).sum();
  }

  /** The entry is in the log, and is applied whatever becomes of this. */
  private void makeRoom() {
    try {
      for (GrowingIndex index : indexes) {
        while (tail() >= 2 * full && index.tailRows() > 0) {
          awaitAndLink(index, 2 * full);
        }
      }
    } catch (RuntimeException | Error e) {
      logFailure(e);
    }
  }

  /** Waits for the run under way, and makes one if the tail is still at least so large. */
  private void awaitAndLink(GrowingIndex index, long leastTail) {
    index.linking().lock();
    try {
      if (tail() >= leastTail) {
        link(index, builders.threads());
      }
    } finally {
      index.linking().unlock();
    }
  }

  private void linkLater() {
    if (!lifetime.hasEnded() && hasWork() && scheduled.compareAndSet(false, true)) {
      try {
        builders.executor().execute(this::linkInBackground);
      } catch (RejectedExecutionException | OutOfMemoryError e) {
        // Also where no thread can be started.
        retryLater(e);
      }
    }
  }

  /** Whoever links an index in the foreground calls {@link #linkLater} afterwards. */
  private boolean hasWork() {
    return indexes.stream().anyMatch(index -> index.tailRows() > 0 && !index.linking().isLocked());
  }

  private void linkInBackground() {
    try {
      for (GrowingIndex index : indexes) {
        if (index.tailRows() > 0 && index.linking().tryLock()) {
          try {
            link(index, backgroundThreads());
          } finally {
            index.linking().unlock();
          }
        }
      }
    } catch (RuntimeException | Error e) {
      retryLater(e);
      return;
    }
    scheduleAgain();
  }

  /** One processor is left to writes and searches, unless writers are about to wait for this. */
  private int backgroundThreads() {
    boolean urgent = !searched && tail() >= full / 2;
    return urgent ? builders.threads() : Math.max(1, builders.threads() - 1);
  }

  /** A run takes seconds: one that has all threads gives one up when searches begin. */
  private void link(GrowingIndex index, int threads) {
    lifetime.requireOpen();
    searched = false;
    boolean hasAll = threads == builders.threads();
    SharedWork work =
        new SharedWork("building an index", builders.executor(), threads, () -> hasAll && searched);
    long start = System.nanoTime();
    long size;
    try (Reservation working = budget.charge(MemoryPart.MERGES, 0)) {
      int rows = index.reserveRun(working, threads);
      if (working.bytes() > 0) {
        budget.residents().shrink();
      }
      size = index.link(rows, work, lifetime, this::yieldToSearches);
    }
    if (size > 0) {
      pressure.linked(size, Duration.ofNanos(System.nanoTime() - start));
    }
  }

  private void yieldToSearches() {
    if (searched) {
      processor.offer();
    }
  }

  private void retryLater(Throwable failure) {
    try {
      CompletableFuture.delayedExecutor(RETRY.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(this::scheduleAgain);
    } catch (OutOfMemoryError e) {
      // The next entry tries again.
      scheduled.set(false);
    }
    logFailure(failure);
  }

  private void scheduleAgain() {
    scheduled.set(false);
    linkLater();
  }

  private void logFailure(Throwable failure) {
    if (lifetime.hasEnded()) {
      logger.debug("building the graph of {} ended because the collection was closed", location);
    } else {
      logger.error("building the graph of {} failed and will be retried", location, failure);
    }
  }
}
