package io.vicinal.spark.write.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IdSampleTest {
  /** So many that each has room for about a thousand hashes. */
  private static final int TASKS = 4096;

  private static IdSample of(long from, long to) {
    IdSample sample = new IdSample(TASKS);
    for (long id = from; id < to; id++) {
      sample.add(RecordId.of(id));
    }
    return sample.finish();
  }

  @Test
  void countsExactlyWhileAllIdsFit() {
    assertThat(IdSample.repeats(List.of(of(0, 500), of(490, 900), of(0, 1)))).isEqualTo(11);
  }

  @Test
  void estimatesBeyondThatAndInventsNoRepeat() {
    assertThat(IdSample.repeats(List.of(of(0, 100_000), of(50_000, 200_000))))
        .isBetween(40_000L, 60_000L);
    assertThat(IdSample.repeats(List.of(of(0, 100_000), of(100_000, 100_500)))).isZero();
  }
}
