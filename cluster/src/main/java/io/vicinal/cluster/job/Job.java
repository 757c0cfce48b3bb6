package io.vicinal.cluster.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.Progress;
import io.vicinal.protocol.cluster.JobResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A job of this process, from its submission to its end. Thread safe. */
public final class Job {
  private final JobResponse submitted;
  private final Progress progress = new Progress();
  private final CompletableFuture<JobResponse> end = new CompletableFuture<>();
  private final AtomicBoolean claimed = new AtomicBoolean();
  private final AtomicReference<@Nullable VicinalException> stopReason = new AtomicReference<>();

  Job(JobResponse submitted) {
    this.submitted = submitted;
  }

  public String id() {
    return submitted.id();
  }

  /** Where its work reports to, and learns that it is to stop. */
  public Progress progress() {
    return progress;
  }

  /** Its present state. */
  public JobResponse document() {
    String state = claimed.get() ? JobResponse.RUNNING : JobResponse.QUEUED;
    return end.getNow(
        submitted.at(
            stopReason().isPresent() ? JobResponse.CANCELLING : state,
            new JobResponse.Progress(
                progress.step(),
                progress.totalBytes(),
                progress.doneBytes(),
                progress.sentBytes())));
  }

  /**
   * Waits for its result.
   *
   * @throws VicinalException why it did not succeed
   */
  public JsonNode await() {
    return end.join().resultOrThrow();
  }

  /** Whether a user has cancelled it. A node that stops its jobs does not cancel them. */
  public boolean isCancelled() {
    return stopReason().filter(reason -> reason.code() == ErrorCode.JOB_CANCELLED).isPresent();
  }

  /** True for the first caller only, who must {@link #end} it. */
  boolean claim() {
    return claimed.compareAndSet(false, true);
  }

  void stop(VicinalException reason) {
    stopReason.compareAndSet(null, reason);
    progress.cancel();
  }

  Optional<VicinalException> stopReason() {
    return Optional.ofNullable(stopReason.get());
  }

  void end(JobResponse outcome) {
    end.complete(outcome);
  }
}
