package io.vicinal.core.engine.recall;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Limits checks of recall to a small share of the search time. Not thread safe.
 *
 * <p>A check is paid for when searches have taken {@value #SEARCH_TIME_PER_CHECK} times as long as
 * the check. Where searches are rare, it is paid for after {@value #TIME_PER_CHECK} times as long.
 *
 * <p>Checks that download from object storage get credit for only two small samples. Searches pay
 * for all others in advance.
 */
final class CheckBudget {
  static final int SEARCH_TIME_PER_CHECK = 50;
  static final int TIME_PER_CHECK = 1000;

  /** So many urgent checks may run before any is paid for. */
  static final int MOST_UNPAID = 24;

  /**
   * No further one starts while the unpaid ones have taken so long, as those of a large shard do.
   */
  static final Duration MOST_UNPAID_TIME = Duration.ofMinutes(2);

  /** So many queries pay for the check of one. Checks then add about a quarter to the downloads. */
  static final int QUERIES_PER_DOWNLOAD = 4 * RecallCheck.REFERENCE_WIDENING;

  /** A routine check leaves half of this to urgent ones. */
  private static final int MOST_PREPAID = 2 * FieldRecall.QUERIES * QUERIES_PER_DOWNLOAD;

  private final LongSupplier clock;

  /** For each unpaid check, the value of {@link #earned} that pays for it; ascending. */
  private final Deque<Long> unpaid = new ArrayDeque<>();

  private final long createdAt;
  private long searchNanos;
  private boolean downloads;
  private long prepaidQueries = 2 * FieldRecall.WINDOW * QUERIES_PER_DOWNLOAD;

  /** Creates a budget on a clock that gives nanoseconds. */
  CheckBudget(LongSupplier clock) {
    this.clock = clock;
    this.createdAt = clock.getAsLong();
  }

  /** Counts queries that took so long, in a shard whose checks may have to download. */
  void searched(int queries, long nanos, boolean checksDownload) {
    searchNanos += nanos;
    downloads = checksDownload;
    prepaidQueries = Math.min(MOST_PREPAID, prepaidQueries + queries);
  }

  void checked(int queries, long nanos) {
    prepaidQueries -= downloads ? (long) queries * QUERIES_PER_DOWNLOAD : 0;
    long from = countUnpaid() == 0 ? earned() : unpaid.getLast();
    unpaid.add(from + nanos);
  }

  boolean allowsRoutineCheck() {
    return countUnpaid() == 0 && isPrepaid(MOST_PREPAID);
  }

  boolean allowsUrgentCheck(int queries) {
    return countUnpaid() < MOST_UNPAID
        && (unpaid.isEmpty() || unpaid.getLast() - earned() < MOST_UNPAID_TIME.toNanos())
        && isPrepaid(queries * QUERIES_PER_DOWNLOAD);
  }

  private boolean isPrepaid(int queries) {
    return !downloads || prepaidQueries >= queries;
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
