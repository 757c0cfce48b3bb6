package io.vicinal.core.engine.search;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Limits checks of recall to a small share of the search time. Not thread safe.
 *
 * <p>A check is paid for when searches have taken {@value #SEARCH_TIME_PER_CHECK} times as long as
 * the check. Where searches are rare, it is paid for after {@value #TIME_PER_CHECK} times as long.
 */
final class CheckBudget {
  static final int SEARCH_TIME_PER_CHECK = 50;
  static final int TIME_PER_CHECK = 1000;

  /** So many urgent checks may run before any is paid for. */
  static final int MOST_UNPAID = 24;

  private final LongSupplier clock;

  /** For each unpaid check, the value of {@link #earned} that pays for it; ascending. */
  private final Deque<Long> unpaid = new ArrayDeque<>();

  private final long createdAt;
  private long searchNanos;

  /** Creates a budget on a clock that gives nanoseconds. */
  CheckBudget(LongSupplier clock) {
    this.clock = clock;
    this.createdAt = clock.getAsLong();
  }

  void searched(long nanos) {
    searchNanos += nanos;
  }

  void checked(long nanos) {
    long from = countUnpaid() == 0 ? earned() : unpaid.getLast();
    unpaid.add(from + nanos);
  }

  boolean allowsRoutineCheck() {
    return countUnpaid() == 0;
  }

  boolean allowsUrgentCheck() {
    return countUnpaid() < MOST_UNPAID;
  }

  private int countUnpaid() {
    long earned = earned();
    while (!unpaid.isEmpty() && unpaid.getFirst() <= earned) {
      unpaid.removeFirst();
    }
    return unpaid.size();
  }

  private long earned() {
    return searchNanos / SEARCH_TIME_PER_CHECK + (clock.getAsLong() - createdAt) / TIME_PER_CHECK;
  }
}
