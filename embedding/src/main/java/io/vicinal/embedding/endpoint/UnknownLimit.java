package io.vicinal.embedding.endpoint;

import io.vicinal.api.Printable;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns once of a long text if nobody has said how much the model reads. Ollama and Text Embeddings
 * Inference embed the start of a longer text, and their responses do not tell. Thread-safe.
 */
final class UnknownLimit {
  // The JDK's logger: this module's dependencies go into Flink's lib/, which has its own SLF4J.
  private static final System.Logger LOG = System.getLogger(UnknownLimit.class.getName());

  /** Common small models read 256 tokens, and a token has at least one byte. */
  private static final int SAFE_BYTES = 256;

  private final Endpoint endpoint;
  private final AtomicBoolean isSettled;

  UnknownLimit(Endpoint endpoint) {
    this.endpoint = endpoint;
    this.isSettled =
        new AtomicBoolean(
            endpoint.limits().statedTextBytes().isPresent() || isOpenAi(endpoint.url().getHost()));
  }

  /** The default limit is made for OpenAI, which refuses a longer text. */
  private static boolean isOpenAi(String host) {
    return host.endsWith("api.openai.com") || host.endsWith(".openai.azure.com");
  }

  void check(List<String> inputs) {
    if (!isSettled.get()
        && inputs.stream().anyMatch(UnknownLimit::isLong)
        && isSettled.compareAndSet(false, true)) {
      LOG.log(
          Level.WARNING,
          ("Model '%s' at %s gets texts of up to %d bytes, and may read less: Ollama and Text"
                  + " Embeddings Inference cut a text without an error, and no search by vector"
                  + " finds its end. Set '%s' in %s a little below the number of tokens that the"
                  + " model reads, restart this process, and write long documents again. A text"
                  + " that is not split into chunks is then cut at that size before it is"
                  + " embedded, so store long texts as documents")
              .formatted(
                  Printable.of(endpoint.model()),
                  endpoint.url(),
                  endpoint.limits().textBytes(),
                  EndpointFile.MAX_TEXT_BYTES,
                  EndpointFile.NAME));
    }
  }

  private static boolean isLong(String input) {
    return input.getBytes(StandardCharsets.UTF_8).length > SAFE_BYTES;
  }
}
