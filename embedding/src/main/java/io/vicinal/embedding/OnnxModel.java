package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntConsumer;

/** Runs a sentence-transformers model in this process. Thread-safe. */
final class OnnxModel implements Model {
  /** By the number of tokens that they read. */
  private final Map<Integer, Tokenizer> tokenizers;

  private final OnnxEncoder encoder;
  private final boolean normalized;
  private final EmbeddingModel model;
  private final ModelVariants variants;
  private final TruncationLog truncations;

  // Calls hold the read lock, close the write lock: native memory outlives every call.
  private final ReadWriteLock lifecycle = new ReentrantReadWriteLock();
  private boolean closed;

  private OnnxModel(
      ModelParts parts, Map<Integer, Tokenizer> tokenizers, OnnxEncoder encoder, int dimension) {
    this.tokenizers = tokenizers;
    this.encoder = encoder;
    this.normalized = parts.normalized();
    this.model = new EmbeddingModel(parts.names().base(), dimension);
    this.truncations = new TruncationLog(parts.source(), "tokens");
    this.variants = new ModelVariants(this, parts, dimension);
  }

  static OnnxModel load(ModelParts parts, int threads) {
    Map<Integer, Tokenizer> tokenizers = new HashMap<>();
    OnnxEncoder encoder = null;
    try {
      for (TextRules rules : parts.encoding().rules()) {
        tokenizers.computeIfAbsent(rules.maxTokens(), parts.tokenizer()::apply);
      }
      encoder = OnnxEncoder.load(parts, threads);
      // Graphs need not declare their dimension.
      Tokenizer any = tokenizers.values().iterator().next();
      int dimension = encoder.embed(List.of(any.tokens("text").ids()))[0].length;
      return new OnnxModel(parts, tokenizers, encoder, dimension);
    } catch (RuntimeException e) {
      tokenizers.values().forEach(Tokenizer::close);
      if (encoder == null) {
        throw e;
      }
      encoder.close();
      throw parts.refused("it does not run: " + e.getMessage(), e);
    }
  }

  @Override
  public EmbeddingModel model() {
    return model;
  }

  @Override
  public List<EmbeddingModel> fieldModels() {
    return variants.models();
  }

  @Override
  public FieldEmbedder forField(CollectionSchema schema, String field) {
    return variants.forField(schema, field);
  }

  @Override
  public FieldEmbedder forNewField() {
    return variants.forNewField();
  }

  @Override
  public List<float[]> embedAll(List<String> texts, IntConsumer truncated) {
    return embed(texts, variants.withoutField(), truncated);
  }

  @Override
  public OptionalInt textsPerRequest() {
    return OptionalInt.empty();
  }

  /** Keeps the first components. Like the library, does not normalize them again. */
  FieldEmbedder.Encoder encoder(TextRules rules, int dimension) {
    return (texts, truncated) ->
        embed(texts, rules, truncated).stream().map(all -> Arrays.copyOf(all, dimension)).toList();
  }

  /** Counts the tokens that a text adds to the prompt and the markers. */
  TokenCounter counter(TextRules rules) {
    int overhead = tokenize("", rules).ids().length;
    return new TokenCounter() {
      @Override
      public int limit() {
        return rules.maxTokens() - overhead;
      }

      @Override
      public int count(String text) {
        Tokenizer.Tokens tokens = tokenize(text, rules);
        return tokens.truncated() ? limit() + 1 : Math.max(0, tokens.ids().length - overhead);
      }
    };
  }

  private Tokenizer.Tokens tokenize(String text, TextRules rules) {
    lifecycle.readLock().lock();
    try {
      checkOpen();
      return Objects.requireNonNull(tokenizers.get(rules.maxTokens())).tokens(rules.prepare(text));
    } finally {
      lifecycle.readLock().unlock();
    }
  }

  private List<float[]> embed(List<String> texts, TextRules rules, IntConsumer truncated) {
    lifecycle.readLock().lock();
    try {
      checkOpen();
      int[][] tokens = new int[texts.size()][];
      Arrays.setAll(tokens, i -> tokens(texts, i, rules, truncated));
      return Arrays.asList(vectors(tokens));
    } finally {
      lifecycle.readLock().unlock();
    }
  }

  @Override
  public void close() {
    lifecycle.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        truncations.summarize();
        tokenizers.values().forEach(Tokenizer::close);
        encoder.close();
      }
    } finally {
      lifecycle.writeLock().unlock();
    }
  }

  private float[][] vectors(int[][] tokens) {
    float[][] vectors = new float[tokens.length][];
    for (int[] batch : BatchPlan.of(tokens)) {
      List<int[]> rows = new ArrayList<>(batch.length);
      for (int text : batch) {
        rows.add(tokens[text]);
      }
      float[][] embedded = encoder.embed(rows);
      for (int row = 0; row < batch.length; row++) {
        if (normalized) {
          Pooling.normalize(embedded[row]);
        }
        vectors[batch[row]] = embedded[row];
      }
    }
    return vectors;
  }

  private int[] tokens(List<String> texts, int index, TextRules rules, IntConsumer truncated) {
    String text = texts.get(index);
    Tokenizer.Tokens tokens = text == null ? null : tokenize(text, rules);
    if (tokens == null || tokens.ids().length == 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "text %d of %d to embed: expected a string, found %s"
              .formatted(index, texts.size(), text == null ? "null" : "nothing that has a token"));
    }
    if (tokens.truncated()) {
      truncations.add(tokens.ids().length);
      truncated.accept(index);
    }
    return tokens.ids();
  }

  private void checkOpen() {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "embedder: expected it open, but close() was called");
    }
  }
}
