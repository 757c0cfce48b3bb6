package io.vicinal.embedding.endpoint;

import java.net.URI;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Describes a model behind an endpoint, as an {@link EndpointFile} does. Holds no secret.
 *
 * @param url that takes the requests
 * @param model as the endpoint calls it
 * @param sendsDimensions whether requests ask for the dimension, which only some models allow
 */
public record Endpoint(
    URI url,
    KeySource key,
    String model,
    int dimension,
    boolean sendsDimensions,
    Prompts prompts,
    Limits limits) {
  /** What goes before the two kinds of text. */
  public record Prompts(String document, String query) {}

  /**
   * The bounds of a request.
   *
   * @param statedTextBytes empty if the file does not say how much of a text the model reads
   * @param timeout for the whole response to a request with documents
   */
  public record Limits(
      int texts, OptionalInt statedTextBytes, Duration timeout, Duration queryTimeout) {
    /** Within the 8192 tokens that OpenAI's models read. */
    private static final int DEFAULT_TEXT_BYTES = 8000;

    /** The most bytes of UTF-8 of a text with its prompt. */
    public int textBytes() {
      return statedTextBytes.orElse(DEFAULT_TEXT_BYTES);
    }

    /** How many texts fit one request, however long they are. */
    public int textsOfAnyLength() {
      return Math.min(texts, Inputs.MOST_TOKENS / textBytes());
    }
  }

  EndpointTarget target() {
    return new EndpointTarget(url, key, model, "embed");
  }
}
