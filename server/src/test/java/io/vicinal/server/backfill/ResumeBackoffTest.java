package io.vicinal.server.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.protocol.cluster.JobResponse;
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

  private static Optional<JobResponse> failedAfter(long bytes) {
    JobResponse.Progress progress = new JobResponse.Progress("", 10, bytes, 0);
    return Optional.of(
        new JobResponse(
            "1", "backfill", "films", "", JobResponse.FAILED, "", "", progress, null, null));
  }
}
