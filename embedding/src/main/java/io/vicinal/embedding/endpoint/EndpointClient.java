package io.vicinal.embedding.endpoint;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  private final EndpointCalls calls;
  private final UnknownLimit unknownLimit;

  /** Connects at the first call. */
  public EndpointClient(Endpoint endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.json = new EmbeddingsJson(endpoint);
    this.calls = new EndpointCalls(endpoint.target(), clock);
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
    calls.noteSuccess();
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
        throw endpoint.target().failure(ofAll.code(), ofAll.explain());
      }
      reply = request(inputs, timeout);
    }
    if (reply instanceof Reply.Body body) {
      List<float[]> vectors = json.vectors(body.bytes(), count);
      result.addAll(TextVectors.of(texts, same -> vectors));
    } else if (count == 1) {
      result.refuse(
          texts.get(0), endpoint.target().message(((Refusal) reply).explainFor(inputs.get(0))));
    } else {
      int half = count / 2;
      embedOrSplit(texts.subList(0, half), inputs.subList(0, half), timeout, result);
      embedOrSplit(texts.subList(half, count), inputs.subList(half, count), timeout, result);
    }
  }

  private Reply request(List<String> inputs, Duration timeout) {
    return calls.post(json.request(inputs), json.mostBytes(inputs.size()), timeout);
  }
}
