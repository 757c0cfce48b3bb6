package io.vicinal.azure;

import com.azure.core.exception.ClientAuthenticationException;
import com.azure.identity.CredentialUnavailableException;
import com.azure.storage.blob.models.BlobStorageException;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Causes;
import io.vicinal.core.remote.StoreErrors;
import io.vicinal.core.remote.StoreErrors.Answer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns failures of the Azure SDK into errors.
 *
 * @param source where the credentials come from
 */
record AzureErrors(String account, String source) {
  /** Entra's number for a refusal, which is no secret, and which Microsoft's manual explains. */
  private static final Pattern ENTRA_CODE = Pattern.compile("AADSTS\\d+");

  /**
   * The error of a request.
   *
   * @param request as in {@code read abfss://…}
   */
  VicinalException of(String request, RuntimeException failure) {
    if (Causes.include(failure, ClientAuthenticationException.class)
        && !Causes.include(failure, InterruptedException.class)) {
      return ofSignIn(request, failure);
    }
    Answer answer =
        Causes.find(failure, BlobStorageException.class)
            .map(each -> Answer.of(each.getStatusCode(), Objects.toString(each.getErrorCode(), "")))
            .orElseGet(() -> Answer.none(failure));
    return new StoreErrors(
            source,
            "the JVM's trust store",
            "the address of the account '" + account + "'",
            "create the container, or correct its name")
        .of(request, failure, answer);
  }

  private VicinalException ofSignIn(String request, RuntimeException failure) {
    if (failure instanceof CredentialUnavailableException) {
      return StoreErrors.noCredentials(
          "azure",
          "no source of " + source + " has answered",
          "azure.credentials-file, AZURE_CLIENT_SECRET, a workload identity or a managed identity");
    }
    String attempt = "cannot " + request + ": signing in with " + source + " failed";
    for (Throwable each = failure; each != null; each = each.getCause()) {
      Matcher code = ENTRA_CODE.matcher("" + each.getMessage());
      if (code.find()) {
        return new VicinalException(
            ErrorCode.STORAGE_FAILURE,
            attempt + " with " + code.group() + "; check the identity's tenant, id and secret");
      }
    }
    // The SDK does not pass on the status of a managed identity's answer, which may be an outage.
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        "%s (%s); check that the node has that identity, or repeat this when Entra answers"
            .formatted(attempt, Answer.none(failure).reason(failure)));
  }
}
