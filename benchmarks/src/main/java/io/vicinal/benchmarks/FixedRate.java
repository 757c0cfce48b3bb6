package io.vicinal.benchmarks;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes calls on a schedule, whether or not earlier ones were answered. A latency counts from when
 * the call was due, so that a stall shows in every call that it delays (no coordinated omission).
 */
final class FixedRate {
  private FixedRate() {}

  /** Runs for a time; says in JSON how many calls failed, and how long all of them took. */
  static String run(Runnable call, int perSecond, int seconds, Executor threads) {
    AtomicInteger failed = new AtomicInteger();
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    Schedule schedule = new Schedule(System.nanoTime(), perSecond);
    for (int i = 0; i < perSecond * seconds; i++) {
      long due = schedule.due(i);
      schedule.await(i);
      calls.add(CompletableFuture.supplyAsync(() -> latency(call, due, failed), threads));
    }
    long[] nanos = calls.stream().mapToLong(CompletableFuture::join).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "{\"calls\": %d, \"failed\": %d, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"max_ms\": %.3f}",
        nanos.length,
        failed.get(),
        millis(nanos, 0.5),
        millis(nanos, 0.99),
        millis(nanos, 1));
  }

  private static long latency(Runnable call, long due, AtomicInteger failed) {
    try {
      call.run();
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.UNAVAILABLE
          && e.category() != ErrorCategory.UNKNOWN_OUTCOME) {
        throw e;
      }
      failed.incrementAndGet();
    }
    return System.nanoTime() - due;
  }

  private static double millis(long[] sorted, double quantile) {
    return sorted[(int) Math.ceil(quantile * sorted.length) - 1] / 1e6;
  }
}
