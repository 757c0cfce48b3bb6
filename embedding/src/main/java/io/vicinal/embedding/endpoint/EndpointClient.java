package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends texts to an endpoint. Thread-safe.
 *
 * <p>It never retries or sleeps: a search must fail soon, and a Kafka consumer must go on polling.
 * What may pass, such as an outage or a refused key, is {@code UNAVAILABLE} or {@code OVERLOADED},
 * and callers retry it at their own pace. Until a {@code Retry-After} is over, their attempts fail
 * without a request. All else is {@code INVALID_CONFIGURATION}, so no error blames a record.
 */
public final class EndpointClient {
  /** The response that asked for a pause, and the end of that. */
  private record Pause(int status, Instant end) {}

  private final Endpoint endpoint;
  private final EmbeddingsJson json;
  private final Clock clock;

  // Over plain HTTP the default offers an upgrade to HTTP/2, which not every server survives.
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .build();

  private volatile @Nullable Pause pause;

  /** Connects at the first call. */
  public EndpointClient(Endpoint endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.json = new EmbeddingsJson(endpoint);
    this.clock = clock;
  }

  /**
   * Returns the vectors of texts, in their order, by as many requests as the limits need.
   *
   * @param timeout of each request
   * @param truncated gets the index of each text that was too long
   */
  public List<float[]> embed(
      List<String> texts, String prompt, Duration timeout, IntConsumer truncated) {
    List<Integer> cut = new ArrayList<>();
    List<float[]> vectors = new ArrayList<>();
    for (List<String> inputs : Inputs.ofRequests(texts, prompt, endpoint.limits(), cut::add)) {
      vectors.addAll(request(inputs, timeout));
    }
    // Only now, or each failed attempt would count them again.
    cut.forEach(truncated::accept);
    return vectors;
  }

  private List<float[]> request(List<String> inputs, Duration timeout) {
    requireNoPause();
    EndpointKey key = readKey();
    HttpResponse<byte[]> response = send(inputs, key, timeout);
    int status = response.statusCode();
    if (status == 200) {
      return json.vectors(response.body(), inputs.size());
    }
    if (Refusals.code(status) != ErrorCode.INVALID_CONFIGURATION) {
      Instant now = clock.instant();
      RetryAfter.in(response.headers(), now)
          .ifPresent(wait -> pause = new Pause(status, now.plus(wait)));
    }
    throw endpoint.failure(Refusals.code(status), Refusals.explain(status, response.body(), key));
  }

  private void requireNoPause() {
    Pause asked = pause;
    if (asked != null && clock.instant().isBefore(asked.end())) {
      throw endpoint.failure(
          Refusals.code(asked.status()),
          "the endpoint responded with %d, and asked for no request until %s. Try again then"
              .formatted(asked.status(), asked.end()));
    }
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
  private HttpResponse<byte[]> send(List<String> inputs, EndpointKey key, Duration timeout) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint.url())
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json.request(inputs)));
    key.authorize(request);
    CompletableFuture<HttpResponse<byte[]>> pending =
        http.sendAsync(request.build(), head -> new BoundedBody(json.mostBytes(inputs.size())));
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
