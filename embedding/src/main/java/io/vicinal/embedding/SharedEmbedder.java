package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/**
 * One user's share of a {@link SentenceEmbedder}. The tasks of a process that ask for the same
 * model get one copy of it, which is released with the last share. Thread-safe.
 */
public final class SharedEmbedder implements AutoCloseable {
  private record Key(String model, int threads) {}

  private static final class Loaded {
    final SentenceEmbedder embedder;
    int shares;

    Loaded(SentenceEmbedder embedder) {
      this.embedder = embedder;
    }
  }

  /** Guards itself, the counts of shares, and {@link #closed}. */
  private static final Map<Key, Loaded> LOADED = new HashMap<>();

  private final Key key;
  private final Loaded loaded;
  private boolean closed;

  private SharedEmbedder(Key key, Loaded loaded) {
    this.key = key;
    this.loaded = loaded;
  }

  /** As {@link SentenceEmbedder#open}, unless the model is loaded with so many threads. */
  public static SharedEmbedder open(String model, int threads) {
    Key key = new Key(model, threads);
    synchronized (LOADED) {
      Loaded loaded =
          LOADED.computeIfAbsent(key, absent -> new Loaded(SentenceEmbedder.open(model, threads)));
      loaded.shares++;
      return new SharedEmbedder(key, loaded);
    }
  }

  /** As {@link SentenceEmbedder#model}. */
  public EmbeddingModel model() {
    return loaded.embedder.model();
  }

  /** As {@link SentenceEmbedder#embedAll(List)}. */
  public List<float[]> embedAll(List<String> texts) {
    return loaded.embedder.embedAll(texts);
  }

  /** As {@link SentenceEmbedder#embedAll(List, IntConsumer)}. */
  public List<float[]> embedAll(List<String> texts, IntConsumer truncated) {
    return loaded.embedder.embedAll(texts, truncated);
  }

  /** As {@link SentenceEmbedder#forField}. */
  public FieldEmbedder forField(CollectionSchema schema, String field) {
    return loaded.embedder.forField(schema, field);
  }

  /** As {@link SentenceEmbedder#forNewField}. */
  public FieldEmbedder forNewField() {
    return loaded.embedder.forNewField();
  }

  /** As {@link SentenceEmbedder#textsPerRequest}. */
  public OptionalInt textsPerRequest() {
    return loaded.embedder.textsPerRequest();
  }

  /** Gives the share back. Idempotent. */
  @Override
  public void close() {
    synchronized (LOADED) {
      if (!closed && --loaded.shares == 0) {
        LOADED.remove(key);
        loaded.embedder.close();
      }
      closed = true;
    }
  }
}
