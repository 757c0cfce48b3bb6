package io.vicinal.embedding;

import io.vicinal.api.Chunking;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextVectors;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Embeds the documents of a vector field and the queries that search it, each with its own prompt.
 * Thread-safe, and valid until its {@link SentenceEmbedder} is closed. Calls fail as {@link
 * SentenceEmbedder#embedAll(List)} does.
 */
public final class FieldEmbedder {
  /** Embeds one kind of text, and reports the index of each that it truncates. */
  interface Encoder {
    List<float[]> embed(List<String> texts, IntConsumer truncated);
  }

  private record NamedCounter(String model, TokenCounter tokens) implements TokenCounter {
    @Override
    public int limit() {
      return tokens.limit();
    }

    @Override
    public int count(String text) {
      return tokens.count(text);
    }
  }

  private final EmbeddingModel model;
  private final Encoder documents;
  private final Encoder queries;
  private final TokenCounter counter;

  FieldEmbedder(EmbeddingModel model, Encoder documents, Encoder queries, TokenCounter counter) {
    this.counter = new NamedCounter(model.name(), counter);
    this.model = model;
    this.documents = new DistinctTexts(documents);
    this.queries = new DistinctTexts(queries);
  }

  /** The name and dimension to {@linkplain EmbeddingModel#register register} for the field. */
  public EmbeddingModel model() {
    return model;
  }

  /** Returns the vectors to store, in the order of the texts. */
  public List<float[]> embedDocuments(List<String> texts) {
    return embedDocuments(texts, index -> {});
  }

  /** Returns the vectors to store, and reports the index of each text that was truncated. */
  public List<float[]> embedDocuments(List<String> texts, IntConsumer truncated) {
    return documents.embed(texts, truncated);
  }

  /** Returns the vectors to search with, in the order of the texts. */
  public List<float[]> embedQueries(List<String> texts) {
    return queries.embed(texts, index -> {});
  }

  /** Measures the texts of {@link #embedDocuments}; for the connectors' chunker. */
  public TokenCounter tokenCounter() {
    return counter;
  }

  /**
   * Splits documents into chunks, and embeds those that the collection does not have yet. Pass the
   * result to {@link VectorCollection#write} or {@link VectorCollection#commit}.
   *
   * @param collection with a {@link Chunking} whose vector field is this embedder's
   * @param changes of whole documents, in the schema of {@link Chunking#documents}
   * @throws io.vicinal.api.VicinalException if a change does not fit that schema, is too large, or
   *     has a text that an endpoint refuses
   */
  public List<Mutation> chunk(VectorCollection collection, List<Mutation> changes) {
    DocumentBatch batch = new DocumentBatch(collection, counter);
    model.check(collection.schema(), Chunking.in(collection.schema()).orElseThrow().vector());
    changes.forEach(batch::add);
    List<String> texts = batch.missingTexts();
    batch.supply(TextVectors.of(texts, this::embedDocuments));
    return List.copyOf(batch.replacements());
  }
}
