package io.vicinal.cluster.transaction;

import io.vicinal.core.transaction.Writers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * When a replica saw each writer commit last, in nanoseconds of the monotonic clock. Earlier
 * commits count from the first observation. One thread observes; any may ask.
 */
final class CommitTimes {
  private record Seen(long number, long at) {}

  private volatile Map<String, Seen> byWriter = Map.of();
  private Writers observed = Writers.NONE;

  void observe(Writers writers, long now) {
    if (writers.equals(observed)) {
      return;
    }
    Map<String, Seen> next = new HashMap<>();
    writers.forEachNumber((writer, number) -> {
      Seen seen = byWriter.get(writer);
      next.put(writer, seen != null && seen.number() == number ? seen : new Seen(number, now));
    });
    byWriter = next;
    observed = writers;
  }

  /** The time since a writer's last commit; zero if that is newer than the last observation. */
  Duration since(String writer, long number, long now) {
    Seen seen = byWriter.get(writer);
    return seen == null || seen.number() != number
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, now - seen.at()));
  }
}
