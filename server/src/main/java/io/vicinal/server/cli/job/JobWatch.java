package io.vicinal.server.cli.job;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Pause;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.server.cli.connection.NodeClient;
import java.time.Duration;
import java.util.function.Consumer;

/** Follows a job by short requests, which no proxy cuts off and which outlast a node's restart. */
public final class JobWatch {
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 1000;
  private static final long REPORT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long OUTAGE_NANOS = Duration.ofMinutes(2).toNanos();

  private JobWatch() {}

  /** Waits for the end of a job, and reports it now and then until that. */
  public static JobResponse awaitEnd(
      NodeClient client, JobResponse first, Consumer<String> report) {
    JobResponse job = first;
    long reportedAt = System.nanoTime();
    for (long pause = FIRST_PAUSE_MILLIS;
        !job.hasEnded();
        pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
      if (System.nanoTime() - reportedAt > REPORT_NANOS) {
        report.accept(JobsCommand.line(job));
        reportedAt = System.nanoTime();
      }
      pause(pause, job.id());
      job = poll(client, job.id());
    }
    return job;
  }

  private static JobResponse poll(NodeClient client, String id) {
    long start = System.nanoTime();
    while (true) {
      try {
        return client.get(JobsCommand.path(id), JobResponse.class);
      } catch (VicinalException e) {
        if (e.code().category() != ErrorCategory.UNAVAILABLE
            || System.nanoTime() - start > OUTAGE_NANOS) {
          throw new VicinalException(
              e.code(), "job " + id + " may go on, but cannot be watched: " + e.getMessage(), e);
        }
        pause(LONGEST_PAUSE_MILLIS, id);
      }
    }
  }

  private static void pause(long millis, String id) {
    Pause.of(millis, "interrupted; job " + id + " goes on");
  }
}
