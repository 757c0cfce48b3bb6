package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Posts JSON to an endpoint with its current key, and keeps the pauses that the endpoint asks for.
 * It never waits for a later attempt. Thread-safe.
 */
final class EndpointCalls {

  private final EndpointTarget endpoint;
  private final Pauses pauses;

  // Over plain HTTP the default offers an upgrade to HTTP/2, which not every server survives.
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .build();

  EndpointCalls(EndpointTarget endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.pauses = new Pauses(endpoint, clock);
  }

  /** Says that a caller has got all its responses. */
  void noteSuccess() {
    pauses.noteSuccess();
  }

  /** Throws every refusal that cannot be the fault of the texts. */
  Reply post(String json, long mostBytes, Duration timeout) {
    pauses.requireOver();
    EndpointKey key = readKey();
    HttpResponse<byte[]> response = send(json, mostBytes, key, timeout);
    if (response.statusCode() == 200) {
      return new Reply.Body(response.body());
    }
    Refusal refusal = Refusal.of(response.statusCode(), response.body(), key);
    if (!refusal.mayConcernTexts()) {
      throw pauses.noteFailure(refusal, response.headers());
    }
    return refusal;
  }

  /** The key was there at the start, so its file may just be in the middle of a rotation. */
  private EndpointKey readKey() {
    try {
      return endpoint.key().read();
    } catch (IOException e) {
      throw endpoint.failure(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  /** Waits on the future, since the timeout of a request ends with the headers. */
  private HttpResponse<byte[]> send(
      String json, long mostBytes, EndpointKey key, Duration timeout) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint.url())
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json));
    key.authorize(request);
    CompletableFuture<HttpResponse<byte[]>> pending =
        http.sendAsync(request.build(), head -> new BoundedBody(mostBytes));
    try {
      return pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw noResponse("(%s)".formatted(key.hideIn(String.valueOf(e.getCause()))));
    } catch (TimeoutException e) {
      throw noResponse("within %d ms".formatted(timeout.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw endpoint.failure(ErrorCode.UNAVAILABLE, "the wait for the endpoint was interrupted");
    } finally {
      pending.cancel(true);
    }
  }

  private VicinalException noResponse(String detail) {
    return endpoint.failure(
        ErrorCode.UNAVAILABLE,
        "no response %s. Check that the endpoint runs, and the address and timeouts in %s"
            .formatted(detail, EndpointFile.NAME));
  }
}
