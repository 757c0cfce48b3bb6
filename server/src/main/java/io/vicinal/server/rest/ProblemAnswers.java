package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.transport.Problem;
import io.vicinal.protocol.transport.RateLimitHeaders;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns errors into problem documents. */
final class ProblemAnswers {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemAnswers.class);
  static final String RETRY_AFTER = "Retry-After";
  static final String RETRY_SECONDS = "1";

  private ProblemAnswers() {}

  /** An error that we know. */
  static void answer(VicinalException error, HttpCall call) {
    int status = status(error.code());
    if (status == 500) {
      LOG.error("request {} failed", call.id(), error);
    }
    Optional<Duration> pause = RateLimitedException.retryAfter(error);
    if (pause.isPresent()) {
      long millis = pause.get().toMillis();
      call.answerHeader(RETRY_AFTER, Long.toString(Math.max(1, (millis + 999) / 1000)));
      call.answerHeader(RateLimitHeaders.RETRY_AFTER_MILLIS, Long.toString(millis));
    } else if (status == 429 || status == 503) {
      call.answerHeader(RETRY_AFTER, RETRY_SECONDS);
    }
    if (status == 401) {
      call.answerHeader("WWW-Authenticate", "Bearer");
    }
    write(error.code(), status, String.valueOf(error.getMessage()), call);
  }

  static void answer(NoRouteException error, HttpCall call) {
    boolean hasPath = !error.allowed().isEmpty();
    if (hasPath) {
      call.answerHeader("Allow", error.allowed());
    }
    write(
        ErrorCode.INVALID_ARGUMENT, hasPath ? 405 : 404, noRoute(call.method(), call.path()), call);
  }

  static String noRoute(String method, String path) {
    return "no route " + method + " " + path + "; the routes are in /openapi.json";
  }

  /** A defect: it goes to the log, and the client gets a reference to look for there. */
  static void answerDefect(Throwable error, HttpCall call) {
    String id = call.id();
    LOG.error("request {} failed with an internal error", id, error);
    write(ErrorCode.INTERNAL, 500, "internal error; the node's log has it as " + id, call);
  }

  private static void write(ErrorCode code, int status, String detail, HttpCall call) {
    Problem problem =
        Problem.of(code, status, call.redact(detail), call.redact(call.path()), call.id());
    call.answer(status, Problem.MEDIA_TYPE, Json.write(problem));
  }

  static int status(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          INVALID_VECTOR,
          INVALID_RECORD,
          INVALID_FILTER,
          INVALID_CONFIGURATION,
          UNKNOWN_FIELD ->
          400;
      case UNAUTHENTICATED -> 401;
      case FORBIDDEN -> 403;
      case UNKNOWN_COLLECTION, UNKNOWN_SNAPSHOT, UNKNOWN_JOB -> 404;
      case COLLECTION_EXISTS,
          SNAPSHOT_EXISTS,
          CONDITION_FAILED,
          WRITER_REPLACED,
          JOB_CANCELLED,
          DIRECTORY_IN_USE,
          ADDRESS_IN_USE ->
          409;
      case TOO_LARGE -> 413;
      case OVERLOADED -> 429;
      case UNAVAILABLE, READ_ONLY, SHARD_FROZEN, STORAGE_FAILURE -> 503;
      case UNKNOWN_OUTCOME -> 504;
      case DAMAGED_FILE, FORMAT_TOO_OLD, FORMAT_TOO_NEW, INTERNAL -> 500;
    };
  }
}
