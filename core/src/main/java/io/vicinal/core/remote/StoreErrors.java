package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.concurrent.TimeoutException;

/**
 * Turns the failures of a cloud's library into errors without secrets. Stores quote keys and signed
 * headers in their messages, so neither those messages nor the causes are passed on.
 *
 * @param credentials where the credentials come from
 * @param trust what to check if the store's certificate is refused
 * @param address what to check if the store does not understand a request
 * @param noBucket the remedy for a bucket that is not there
 */
public record StoreErrors(String credentials, String trust, String address, String noBucket) {
  /**
   * Holds what a store has answered.
   *
   * @param status that of HTTP, or 0 if no answer came
   * @param code the store's name for the error, which may be empty
   * @param isTemporary whether another attempt may succeed
   */
  public record Answer(int status, String code, boolean isTemporary) {
    /** An answer whose status tells whether it is temporary. */
    public static Answer of(int status, String code) {
      return new Answer(status, code, status >= 500 || status == 408 || status == 429);
    }

    /** The answer of a request that failed without one. */
    public static Answer none(Throwable failure) {
      return new Answer(
          0,
          "",
          Causes.include(failure, IOException.class)
              || Causes.include(failure, TimeoutException.class));
    }

    /** Says what went wrong. */
    public String reason(Throwable failure) {
      if (status != 0) {
        return "status " + status + (code.matches("\\w{1,64}") ? " " + code : "");
      }
      for (Throwable each = failure; each != null; each = each.getCause()) {
        // A plain wrapper repeats the message of the library's own exception.
        boolean isWrapper = each.getClass() == IOException.class && each.getCause() != null;
        if (each instanceof IOException && !isWrapper) {
          return each.toString();
        }
      }
      return Causes.include(failure, TimeoutException.class)
          ? "the request has timed out"
          : failure.getClass().getSimpleName();
    }
  }

  /**
   * The error of a request.
   *
   * @param request as in {@code read s3://bucket/key}
   */
  public VicinalException of(String request, Throwable failure, Answer answer) {
    if (Causes.include(failure, InterruptedException.class)) {
      // Not every library restores the flag.
      Thread.currentThread().interrupt();
      return new VicinalException(ErrorCode.UNAVAILABLE, "cannot " + request + ": interrupted");
    }
    return Causes.find(failure, VicinalException.class)
        .orElseGet(() ->
            new VicinalException(
                answer.isTemporary() ? ErrorCode.UNAVAILABLE : ErrorCode.STORAGE_FAILURE,
                "cannot %s: %s; %s"
                    .formatted(request, answer.reason(failure), remedy(failure, answer))));
  }

  /** The error for a store, such as {@code s3}, whose credentials cannot be found or read. */
  public static VicinalException noCredentials(String store, String reason, String expected) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        "no credentials for store '%s' (%s); expected %s".formatted(store, reason, expected));
  }

  private String remedy(Throwable failure, Answer answer) {
    if (Causes.include(failure, CertificateException.class)) {
      return "check " + trust;
    }
    if (answer.isTemporary()) {
      return "repeat this when the store answers";
    }
    return switch (answer.status()) {
      case 401, 403 ->
          "check the credentials from " + credentials + ", their permissions, and the node's clock";
      case 404 -> noBucket;
      default -> "check " + address + ", and the credentials from " + credentials;
    };
  }
}
