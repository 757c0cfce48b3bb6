package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/**
 * Sends texts to an endpoint. Thread-safe.
 *
 * <p>It never waits for a later attempt: a search must fail soon, and a Kafka consumer must go on
 * polling. What may pass, such as an outage or a refused key, is {@code UNAVAILABLE} or {@code
 * OVERLOADED}, and callers retry it at their own pace. Until a {@code Retry-After} is over, their
 * attempts fail without a request.
 *
 * <p>A status such as 400 does not say whether a text, their number or the settings are wrong, so
 * the request is halved until the endpoint takes it or one text is left. That text is blamed only
 * if the endpoint takes a harmless text, and then refuses the first one again. All else is {@code
 * INVALID_CONFIGURATION}, which blames no record.
 */
public final class EndpointClient {
  private static final List<String> HARMLESS = List.of("test");

  private final Endpoint endpoint;
  private final EmbeddingsJson json;
  private final Pauses pauses;
  private final UnknownLimit unknownLimit;

  // Over plain HTTP the default offers an upgrade to HTTP/2, which not every server survives.
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .build();

  /** Connects at the first call. */
  public EndpointClient(Endpoint endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.json = new EmbeddingsJson(endpoint);
    this.pauses = new Pauses(endpoint, clock);
    this.unknownLimit = new UnknownLimit(endpoint);
  }

  /**
   * Returns the vectors of texts, in their order, by as many requests as the limits need.
   *
   * @param timeout of each request
   * @param truncated gets the index of each text that was too long
   * @throws VicinalException as {@link TextVectors#inOrder} does, if the endpoint refuses a text
   */
  public List<float[]> embed(
      List<String> texts, String prompt, Duration timeout, IntConsumer truncated) {
    List<Integer> cut = new ArrayList<>();
    TextVectors result = new TextVectors();
    int first = 0;
    for (List<String> inputs : Inputs.ofRequests(texts, prompt, endpoint.limits(), cut::add)) {
      unknownLimit.check(inputs);
      embedOrSplit(texts.subList(first, first + inputs.size()), inputs, timeout, result);
      first += inputs.size();
    }
    // Only now, or a call that never fits a quota would be waited for without end.
    pauses.noteSuccess();
    // Likewise, or each failed attempt would count them again.
    cut.forEach(truncated::accept);
    return result.inOrder(texts);
  }

  /** Adds a vector or a refusal for each text. The inputs are what is sent of the texts. */
  private void embedOrSplit(
      List<String> texts, List<String> inputs, Duration timeout, TextVectors result) {
    int count = inputs.size();
    Reply reply = request(inputs, timeout);
    if (reply instanceof Refusal && count == 1) {
      if (request(HARMLESS, timeout) instanceof Refusal ofAll) {
        throw endpoint.failure(ofAll.code(), ofAll.explain());
      }
      reply = request(inputs, timeout);
    }
    if (reply instanceof Reply.Vectors vectors) {
      result.addAll(TextVectors.of(texts, same -> vectors.all()));
    } else if (count == 1) {
      result.refuse(texts.get(0), endpoint.message(((Refusal) reply).explainFor(inputs.get(0))));
    } else {
      int half = count / 2;
      embedOrSplit(texts.subList(0, half), inputs.subList(0, half), timeout, result);
      embedOrSplit(texts.subList(half, count), inputs.subList(half, count), timeout, result);
    }
  }

  /** Throws every refusal that cannot be the fault of the texts. */
  private Reply request(List<String> inputs, Duration timeout) {
    pauses.requireOver();
    EndpointKey key = readKey();
    HttpResponse<byte[]> response = send(inputs, key, timeout);
    if (response.statusCode() == 200) {
      return new Reply.Vectors(json.vectors(response.body(), inputs.size()));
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
