package io.vicinal.server.s3;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import io.vicinal.core.remote.StoreErrors;
import io.vicinal.core.remote.StoreErrors.Answer;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/**
 * Turns failures of the AWS SDK into errors.
 *
 * @param section of the store's options
 * @param origin of the credentials
 * @param noBucket the remedy for a bucket that is not there
 */
record S3Errors(String section, String origin, String noBucket) {
  /**
   * The error of a request.
   *
   * @param request as in {@code read s3://bucket/key}
   */
  VicinalException of(String request, RuntimeException failure) {
    String address = "the region, endpoint and addressing in " + section;
    return new StoreErrors(origin, section + ".authorities", address, noBucket)
        .of(request, failure, answer(failure));
  }

  static VicinalException noCredentials(String expected, RuntimeException failure) {
    return noCredentials(expected, answer(failure).reason(failure));
  }

  static VicinalException noCredentials(String expected, String reason) {
    return StoreErrors.noCredentials("s3", reason, expected);
  }

  static Answer answer(RuntimeException failure) {
    if (failure instanceof ApiCallAttemptTimeoutException) {
      return new Answer(0, "", true);
    }
    return Causes.find(failure, AwsServiceException.class)
        .map(refusal ->
            new Answer(
                refusal.statusCode(),
                Optional.ofNullable(refusal.awsErrorDetails())
                    .map(AwsErrorDetails::errorCode)
                    .orElse(""),
                refusal.statusCode() >= 500 || refusal.isThrottlingException()))
        .orElseGet(() -> Answer.none(failure));
  }
}
