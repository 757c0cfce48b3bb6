package io.vicinal.benchmarks;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Reads a sample of the records that one writer makes on a schedule, until each is there. An age
 * counts from when the record was due, so that back pressure shows in all that it delays.
 */
final class FreshnessProbe {
  private static final int SAMPLES_A_SECOND = 100;
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** A writer that is so far behind is given up. */
  private static final Duration OLDEST = Duration.ofSeconds(6);

  private FreshnessProbe() {}

  /**
   * The ages in milliseconds at which the samples of some seconds were first read, in the order of
   * the schedule. The first second, in which the job gets going, is left out.
   *
   * @return none if the writer was given up
   */
  static List<Long> follow(VectorCollection collection, Schedule schedule, int seconds) {
    long[] samples =
        IntStream.range(SAMPLES_A_SECOND, (seconds + 1) * SAMPLES_A_SECOND)
            .mapToLong(i -> (long) i * schedule.perSecond() / SAMPLES_A_SECOND)
            .distinct()
            .toArray();
    List<Long> ages = new ArrayList<>();
    while (ages.size() < samples.length) {
      LockSupport.parkNanos(PAUSE.toNanos());
      long asked = System.nanoTime();
      if (asked - schedule.due(samples[ages.size()]) > OLDEST.toNanos()) {
        return List.of();
      }
      List<RecordId> awaited =
          IntStream.range(ages.size(), samples.length)
              .takeWhile(i -> asked - schedule.due(samples[i]) >= 0)
              .mapToObj(i -> RecordId.of(samples[i]))
              .toList();
      // Records come in their order, so those that are found are the first ones.
      int found = awaited.isEmpty() ? 0 : collection.get(awaited, Projection.ID_ONLY).size();
      long answered = System.nanoTime();
      for (int i = 0; i < found; i++) {
        ages.add(TimeUnit.NANOSECONDS.toMillis(answered - schedule.due(samples[ages.size()])));
      }
    }
    return Collections.unmodifiableList(ages);
  }
}
