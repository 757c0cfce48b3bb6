package io.vicinal.server.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.protocol.cluster.JobDocument;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResumeBackoffTest {
  private final ResumeBackoff backoff = new ResumeBackoff();

  @Test
  void givesUpOnlyAfterConsecutiveFailuresWithoutProgress() {
    failNineTimes();
    assertThat(backoff.after(failedAfter(1))).contains(Duration.ofSeconds(1));
    failNineTimes();
    assertThat(backoff.after(Optional.empty())).contains(Duration.ofSeconds(1));
    failNineTimes();
    assertThat(backoff.after(failedAfter(0))).isEmpty();
  }

  private void failNineTimes() {
    for (int seconds = 1; seconds <= 256; seconds *= 2) {
      assertThat(backoff.after(failedAfter(0))).contains(Duration.ofSeconds(seconds));
    }
  }

  private static Optional<JobDocument> failedAfter(long bytes) {
    JobDocument.Progress progress = new JobDocument.Progress("", 10, bytes, 0);
    return Optional.of(
        new JobDocument(
            "1", "backfill", "films", "", JobDocument.FAILED, "", "", progress, null, null));
  }
}
