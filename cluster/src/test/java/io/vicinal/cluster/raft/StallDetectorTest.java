package io.vicinal.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private final AtomicLong clock = new AtomicLong();
  private final StallDetector detector = new StallDetector(Duration.ofSeconds(15), clock::get);

  @Test
  void aReplicaIsStalledOnlyWhileItIsBehindWithoutProgress() {
    assertThat(aMinuteLater(5, 5).isReady()).isTrue();
    assertThat(aMinuteLater(5, 5).isReady()).as("idle").isTrue();
    assertThat(aMinuteLater(5, 9).isReady()).as("newly behind").isTrue();
    assertThat(aMinuteLater(6, 9).isReady()).as("slow").isTrue();
    assertThat(aMinuteLater(6, 9).isReady()).isFalse();
    assertThat(aMinuteLater(6, 9).problem().orElseThrow()).contains("entry 7 of books");
    assertThat(aMinuteLater(7, 9).isReady()).isTrue();
  }

  @Test
  void aReplicaThatReceivesNothingIsStalledSoonerThanOneThatAppliesALargeEntry() {
    StallDetector patient = new StallDetector(Duration.ofMinutes(10), clock::get);
    LogStatus waiting = new LogStatus("books", Optional.of("a"), 5, 5, Optional.empty());
    LogStatus applying = new LogStatus("books", Optional.of("a"), 9, 5, Optional.empty());
    assertThat(patient.check(waiting, 9).isReady()).isTrue();

    clock.addAndGet(Duration.ofMinutes(2).toNanos());

    assertThat(patient.check(applying, 9).isReady()).isTrue();
    assertThat(patient.check(waiting, 9).problem().orElseThrow())
        .contains("Cannot receive entry 6", "over 60 s");
  }

  private LogStatus aMinuteLater(long applied, long committed) {
    clock.addAndGet(Duration.ofMinutes(1).toNanos());
    return detector.check(
        new LogStatus("books", Optional.of("a"), applied, applied, Optional.empty()), committed);
  }
}
