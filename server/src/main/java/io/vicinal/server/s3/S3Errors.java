package io.vicinal.server.s3;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/**
 * Turns failures of the SDK into errors without secrets. Stores quote keys and signed headers in
 * their messages, so neither those nor the causes are passed on.
 *
 * @param section of the store's options
 * @param origin of the credentials
 * @param noBucket the remedy for a bucket that is not there
 */
public record S3Errors(String section, String origin, String noBucket) {
  /**
   * The error of a request.
   *
   * @param request as in {@code read s3://bucket/key}
   */
  public VicinalException of(String request, RuntimeException failure) {
    return find(failure, VicinalException.class)
        .orElseGet(
            () ->
                new VicinalException(
                    isTemporary(failure) ? ErrorCode.UNAVAILABLE : ErrorCode.STORAGE_FAILURE,
                    "cannot " + request + ": " + reason(failure) + "; " + remedy(failure)));
  }

  static VicinalException noCredentials(String expected, RuntimeException failure) {
    return noCredentials(expected, reason(failure));
  }

  static VicinalException noCredentials(String expected, String reason) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        "no credentials for store 's3' (" + reason + "); expected " + expected);
  }

  static boolean isTemporary(RuntimeException failure) {
    return failure instanceof AwsServiceException answer
        ? answer.statusCode() >= 500 || answer.isThrottlingException()
        : failure instanceof ApiCallAttemptTimeoutException
            || find(failure, IOException.class).isPresent();
  }

  private static String reason(RuntimeException failure) {
    return find(failure, AwsServiceException.class)
        .map(answer -> ("status " + answer.statusCode() + " " + code(answer)).strip())
        .or(() -> find(failure, IOException.class).map(IOException::toString))
        .orElse(failure.getClass().getSimpleName());
  }

  private static String code(AwsServiceException answer) {
    return Optional.ofNullable(answer.awsErrorDetails())
        .map(details -> details.errorCode())
        .filter(code -> code.matches("\\w{1,64}"))
        .orElse("");
  }

  private String remedy(RuntimeException failure) {
    if (find(failure, CertificateException.class).isPresent()) {
      return "check " + section + ".authorities";
    }
    if (isTemporary(failure)) {
      return "repeat this when the store answers";
    }
    return switch (failure instanceof AwsServiceException answer ? answer.statusCode() : 0) {
      case 401, 403 ->
          "check the credentials from " + origin + ", their permissions, and the node's clock";
      case 404 -> noBucket;
      default ->
          "check the region, endpoint and addressing in "
              + section
              + ", and the credentials from "
              + origin;
    };
  }

  private static <T> Optional<T> find(Throwable failure, Class<T> type) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return Optional.of(type.cast(each));
      }
    }
    return Optional.empty();
  }
}
