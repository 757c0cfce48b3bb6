package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.embedding.endpoint.Endpoint;
import io.vicinal.embedding.endpoint.EndpointClient;
import io.vicinal.embedding.endpoint.EndpointFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/** Has an OpenAI-compatible endpoint run the model. Thread-safe. */
final class EndpointModel implements Model {
  private final Endpoint.Limits limits;
  private final EndpointClient client;
  private final TruncationLog truncations;
  private final FieldEmbedder ofFields;
  private volatile boolean closed;

  private EndpointModel(Path folder, Endpoint endpoint) {
    this.limits = endpoint.limits();
    this.client = new EndpointClient(endpoint, Clock.systemUTC());
    this.truncations = new TruncationLog(folder.toString(), "bytes");
    this.ofFields =
        new FieldEmbedder(
            new EmbeddingModel(name(folder, endpoint), endpoint.dimension()),
            encoder(endpoint.prompts().document(), limits.timeout()),
            encoder(endpoint.prompts().query(), limits.queryTimeout()),
            new ByteCounter(limits.textBytes() - bytes(endpoint.prompts().document())));
  }

  /** Only the endpoint has the tokenizer. English has about four bytes to a token. */
  private record ByteCounter(int mostBytes) implements TokenCounter {
    private static final int BYTES_PER_TOKEN = 4;

    @Override
    public int limit() {
      return mostBytes / BYTES_PER_TOKEN;
    }

    @Override
    public int count(String text) {
      return (bytes(text) + BYTES_PER_TOKEN - 1) / BYTES_PER_TOKEN;
    }
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Sends no request, so that a node or a reader starts while the endpoint is down. */
  static EndpointModel open(Path folder) {
    return new EndpointModel(folder, EndpointFile.read(folder));
  }

  /** Stored with collections: what goes into it must stay as it is. Address and key may change. */
  private static String name(Path folder, Endpoint endpoint) {
    String settings =
        String.join(
            "\n",
            "endpoint",
            endpoint.model(),
            Integer.toString(endpoint.dimension()),
            endpoint.prompts().document());
    return Fingerprint.label(folder) + Fingerprint.of(settings);
  }

  @Override
  public EmbeddingModel model() {
    return ofFields.model();
  }

  @Override
  public List<EmbeddingModel> fieldModels() {
    return List.of(model());
  }

  @Override
  public FieldEmbedder forField(CollectionSchema schema, String field) {
    model().check(schema, field);
    return ofFields;
  }

  @Override
  public FieldEmbedder forNewField() {
    return ofFields;
  }

  @Override
  public List<float[]> embedAll(List<String> texts, IntConsumer truncated) {
    return encoder("", limits.timeout()).embed(texts, truncated);
  }

  @Override
  public OptionalInt textsPerRequest() {
    return OptionalInt.of(limits.textsOfAnyLength());
  }

  private FieldEmbedder.Encoder encoder(String prompt, Duration timeout) {
    return (texts, truncated) -> {
      if (closed) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "embedder: expected it open, but close() was called");
      }
      return client.embed(
          texts, prompt, timeout, truncated.andThen(index -> truncations.add(limits.textBytes())));
    };
  }

  @Override
  public void close() {
    closed = true;
    truncations.summarize();
  }
}
