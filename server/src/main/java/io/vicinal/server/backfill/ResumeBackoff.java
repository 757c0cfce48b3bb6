package io.vicinal.server.backfill;

import io.vicinal.protocol.cluster.JobResponse;
import java.time.Duration;
import java.util.Optional;

/** Spaces out the jobs of a backfill that keeps failing, and ends them. For one thread. */
final class ResumeBackoff {
  static final int MOST_FAILURES = 10;

  private int failures;

  /**
   * Counts a job that has not finished its backfill.
   *
   * @param job empty if its node is lost
   * @return the least time from the next job to the one after it; empty if none is to follow
   */
  Optional<Duration> after(Optional<JobResponse> job) {
    boolean isFruitless = job.filter(each -> each.progress().doneBytes() == 0).isPresent();
    failures = isFruitless ? failures + 1 : 0;
    return failures < MOST_FAILURES
        ? Optional.of(Duration.ofSeconds(1L << Math.max(0, failures - 1)))
        : Optional.empty();
  }
}
