package io.vicinal.server.memory;

import io.vicinal.api.internal.Daemons;
import io.vicinal.core.memory.MemoryBudget;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a node gives memory back: once after each time of work, when it is idle again. A JVM
 * would keep the heap of its busiest moment, since an idle one collects no garbage. For one thread.
 */
public final class IdleMemory {
  private static final Logger LOG = LoggerFactory.getLogger(IdleMemory.class);

  static final Duration PERIOD = Duration.ofSeconds(5);

  /** Searches are slower while the heap grows again, so a shorter pause between them keeps it. */
  static final Duration QUIET = Duration.ofSeconds(30);

  /** A process that takes more processor time in a period is busy, if only as a replica. */
  static final Duration BUSY = PERIOD.dividedBy(10);

  /** So much more unused heap is given back even if it took no work to free it, as after a drop. */
  static final long LEAST_BYTES = 32 << 20;

  /**
   * The collector may grow a tight heap again by itself, until 40 % of the heap is free. Growth up
   * to this factor is kept unless the node was used. Otherwise an idle node would shrink and grow
   * in turns for ever.
   */
  static final int REGROWTH = 2;

  private final Host host;
  private final Predicate<Duration> hasRequests;
  private Duration cpuTime = Duration.ZERO;
  private long heapAfterShrinking;
  private long dataAfterShrinking;

  /** Whether a request came, or the node's data changed, since the last shrinking. */
  private boolean wasUsed;

  private boolean hasWorked;
  private boolean isShrinking;

  /** Whether the node may stop for a full garbage collection. */
  public enum Pauses {
    ALLOWED,
    /** For a member of a cluster, whose peers would elect other leaders meanwhile. */
    FORBIDDEN
  }

  /** The process whose memory is given back. */
  interface Host {
    Duration cpuTime();

    /** The committed heap. */
    long heapBytes();

    /** The memory of the node's data. */
    long dataBytes();

    /** Has the heap shrink, which may take a few seconds. */
    void startShrinking();

    /** Lets the heap grow as usual again. */
    void stopShrinking();

    /** Returns what the C library's allocator keeps of freed memory. */
    void trimNativeHeap();
  }

  IdleMemory(Host host, Predicate<Duration> hasRequests) {
    this.host = host;
    this.hasRequests = hasRequests;
  }

  /**
   * Watches this process until it ends.
   *
   * @param hasRequests whether a search or a write runs, or has ended within some time
   */
  public static void watch(MemoryBudget budget, Pauses pauses, Predicate<Duration> hasRequests) {
    IdleMemory memory = new IdleMemory(new HotSpotMemory(budget, pauses), hasRequests);
    Future<?> unused =
        Executors.newSingleThreadScheduledExecutor(Daemons.named("idle-memory"))
            .scheduleWithFixedDelay(
                memory::stepOrGiveUp, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void stepOrGiveUp() {
    try {
      step();
    } catch (RuntimeException | Error e) {
      LOG.warn("the node will keep its unused memory while it is idle", e);
      host.stopShrinking();
      throw e;
    }
  }

  /** Does what is due at the end of a period. */
  void step() {
    boolean isBusy = host.cpuTime().minus(cpuTime).compareTo(BUSY) > 0;
    boolean isAsked = hasRequests.test(QUIET);
    wasUsed |= isAsked || host.dataBytes() != dataAfterShrinking;
    if (isShrinking) {
      // The processor time of this period is the collector's.
      isShrinking = false;
      host.stopShrinking();
      hasWorked = isAsked && isBusy;
      if (!hasWorked) {
        host.trimNativeHeap();
      }
      heapAfterShrinking = host.heapBytes();
      dataAfterShrinking = host.dataBytes();
      wasUsed = isAsked;
    } else if (isBusy) {
      hasWorked = true;
    } else if (!isAsked && hasMemoryToGiveBack()) {
      isShrinking = true;
      host.startShrinking();
    }
    cpuTime = host.cpuTime();
  }

  private boolean hasMemoryToGiveBack() {
    long heap = host.heapBytes();
    if (!wasUsed && heap <= REGROWTH * heapAfterShrinking) {
      return false;
    }
    long grown = heap - heapAfterShrinking;
    long freed = dataAfterShrinking - host.dataBytes();
    return hasWorked || grown + freed >= LEAST_BYTES;
  }
}
