package io.vicinal.server.chaos;

import io.vicinal.testkit.history.HistoryClient.Answer;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** What the clients of each node have been answered, and when. Thread safe. */
final class Progress {
  private final long[] written;
  private final long[] histories;
  private long lastWrite = System.nanoTime();
  private boolean hasWrites;
  private long longestPause;
  private LocalTime longestUntil = LocalTime.now(ZoneOffset.UTC);
  private long calls;
  private long unknown;
  private long answered;

  /** For the clients of a plan. */
  Progress(TrialPlan plan) {
    histories = new long[plan.histories().abreast()];
    written = new long[plan.nodes()];
    Arrays.fill(written, lastWrite);
  }

  /** Notes the answer to a call that a client of a node had begun at a time. */
  synchronized void answered(int node, Answer answer, long began) {
    calls++;
    if (answer.isDefinite()) {
      answered++;
    }
    if (answer == Answer.UNKNOWN) {
      unknown++;
    } else if (answer == Answer.WRITTEN) {
      written[node] = Math.max(written[node], began);
      long now = System.nanoTime();
      // Before the first one the nodes were starting.
      if (hasWrites && now - lastWrite > longestPause) {
        longestPause = now - lastWrite;
        longestUntil = LocalTime.now(ZoneOffset.UTC);
      }
      hasWrites = true;
      lastWrite = now;
      notifyAll();
    }
  }

  /**
   * Waits until each of some nodes has acknowledged a write that began after a time.
   *
   * @return those that have not; none if all have
   */
  synchronized List<Integer> awaitWrites(List<Integer> nodes, long time, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      List<Integer> left = nodes.stream().filter(node -> written[node] - time <= 0).toList();
      long millis = Duration.ofNanos(end - System.nanoTime()).toMillis();
      if (left.isEmpty() || millis <= 0) {
        return left;
      }
      wait(millis);
    }
  }

  /** Counts a definite answer for one of the histories that run abreast. */
  synchronized void countInHistory(int lane) {
    histories[lane]++;
  }

  /** Counts from now on the answers of the history with the fewest. */
  synchronized LongSupplier countAnswers() {
    long[] before = histories.clone();
    return () -> fewestSince(before);
  }

  private synchronized long fewestSince(long[] before) {
    return IntStream.range(0, histories.length)
        .mapToLong(lane -> histories[lane] - before[lane])
        .min()
        .orElseThrow();
  }

  /** For people. */
  @Override
  public synchronized String toString() {
    return calls
        + " calls, "
        + answered
        + " answered, "
        + unknown
        + " of unknown outcome, at most "
        + Duration.ofNanos(longestPause).toMillis()
        + " ms without a write, until "
        + longestUntil.truncatedTo(ChronoUnit.MILLIS);
  }
}
