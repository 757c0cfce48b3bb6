package io.vicinal.cluster.raft;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/** Notices a replica that is behind and makes no progress, whatever the cause. Thread safe. */
public final class StallDetector {
  /** Applying an entry can rightly take minutes, but receiving an entry cannot. */
  private static final Duration RECEIVE_TIMEOUT = Duration.ofMinutes(1);

  private final Duration timeout;
  private final LongSupplier clock;
  private long stuckAt = -1;
  private long since;

  /** With a monotonic clock, in nanoseconds. */
  public StallDetector(Duration timeout, LongSupplier clock) {
    this.timeout = timeout;
    this.clock = clock;
  }

  /**
   * Adds a stall to a status, if the replica was behind at the same entry a timeout ago.
   *
   * @param committed the last entry that any member is known to have committed
   */
  public LogStatus check(LogStatus status, long committed) {
    boolean awaitsEntry = status.applied() >= status.committed();
    Duration limit = awaitsEntry ? Collections.min(List.of(timeout, RECEIVE_TIMEOUT)) : timeout;
    if (status.applied() >= committed || !isOverdue(status.applied(), limit)) {
      return status;
    }
    return status.stalled(
        "Cannot %s entry %s of %s: no progress for over %s s; check the node's disk and %s"
            .formatted(
                awaitsEntry ? "receive" : "apply",
                status.applied() + 1,
                status.name(),
                limit.toSeconds(),
                awaitsEntry ? "its link to the leader" : "log"));
  }

  private synchronized boolean isOverdue(long applied, Duration limit) {
    long now = clock.getAsLong();
    if (applied != stuckAt) {
      stuckAt = applied;
      since = now;
    }
    return now - since > limit.toNanos();
  }
}
