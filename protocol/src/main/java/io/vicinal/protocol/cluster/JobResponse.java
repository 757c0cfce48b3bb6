package io.vicinal.protocol.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.transport.ErrorHeader;
import io.vicinal.protocol.transport.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Long work on a node: {@code {"id": "a-5f0c9e21d7b4", "kind": "backup", "subject": "books@monday",
 * "store": "s3", "state": "running", ...}}.
 *
 * @param id begins with the name of the node that runs it, in a cluster
 * @param kind {@code backup}, {@code restore}, {@code verify} or {@code delete}
 * @param subject the name of a backup, or of a cluster backup
 * @param store the name of its store
 * @param state one of the constants of this class
 * @param createdAt when it was submitted, as ISO 8601 writes it
 * @param endedAt absent until it has ended
 * @param progress how far it has come
 * @param result if it succeeded, the answer that a waiting request gets
 * @param error if it failed or was cancelled, the error that a waiting request gets
 */
public record JobResponse(
    String id,
    String kind,
    String subject,
    String store,
    String state,
    String createdAt,
    @Nullable String endedAt,
    Progress progress,
    @Nullable JsonNode result,
    @Nullable Failure error) {
  public static final String QUEUED = "queued";
  public static final String RUNNING = "running";
  public static final String CANCELLING = "cancelling";
  public static final String SUCCEEDED = "succeeded";
  public static final String FAILED = "failed";
  public static final String CANCELLED = "cancelled";

  /**
   * How far a job has come.
   *
   * @param step what it does, or did last
   * @param totalBytes of the files that it has found so far
   * @param doneBytes how much of them it has processed
   * @param sentBytes what it has written to the store for them
   */
  public record Progress(String step, long totalBytes, long doneBytes, long sentBytes) {}

  /** Why a job did not succeed; the fields are those of a {@link Problem}. */
  public record Failure(String code, String detail) {}

  /**
   * The jobs of a cluster.
   *
   * @param jobs the oldest first
   * @param unavailable the nodes whose jobs are missing, because they did not answer
   */
  public record Listing(List<JobResponse> jobs, List<String> unavailable) {}

  /** Jackson reads a missing tree as a node of null. */
  public JobResponse {
    result = result == null || result.isNull() ? null : result;
  }

  /** Whether it will change no more. */
  public boolean hasEnded() {
    return endedAt != null;
  }

  /**
   * The result of a job that has ended.
   *
   * @throws VicinalException why it did not succeed
   */
  public JsonNode resultOrThrow() {
    if (error != null) {
      throw new VicinalException(
          ErrorHeader.parse(error.code()).orElse(ErrorCode.INTERNAL), error.detail());
    }
    return Objects.requireNonNull(result);
  }

  /** The same job, before its end. */
  public JobResponse at(String next, Progress reached) {
    return new JobResponse(id, kind, subject, store, next, createdAt, null, reached, null, null);
  }

  /** The same job after its success. */
  public JobResponse succeeded(Instant now, JsonNode answer) {
    return new JobResponse(
        id, kind, subject, store, SUCCEEDED, createdAt, now.toString(), progress, answer, null);
  }

  /** The same job after a failure, or after {@link ErrorCode#JOB_CANCELLED}. */
  public JobResponse failed(Instant now, VicinalException why) {
    String end = why.code() == ErrorCode.JOB_CANCELLED ? CANCELLED : FAILED;
    Failure failure = new Failure(why.code().name(), String.valueOf(why.getMessage()));
    return new JobResponse(
        id, kind, subject, store, end, createdAt, now.toString(), progress, null, failure);
  }
}
