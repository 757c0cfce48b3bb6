package io.vicinal.cluster.transaction;

import io.vicinal.core.transaction.Writers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * When a replica saw each writer commit last, in nanoseconds of the monotonic clock. Earlier
 * commits count from the first observation. One thread observes; any may ask.
 */
final class CommitTimes {
  private record Seen(long number, long at) {}

  private final Map<String, Seen> byWriter = new ConcurrentHashMap<>();

  void observe(Writers writers, long now) {
    writers
        .numbers()
        .forEach(
            (writer, number) ->
                byWriter.compute(
                    writer,
                    (same, seen) ->
                        seen != null && seen.number() == number ? seen : new Seen(number, now)));
  }

  /** The time since a writer's last commit; zero if that is newer than the last observation. */
  Duration since(String writer, long number, long now) {
    Seen seen = byWriter.get(writer);
    return seen == null || seen.number() != number
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, now - seen.at()));
  }
}
