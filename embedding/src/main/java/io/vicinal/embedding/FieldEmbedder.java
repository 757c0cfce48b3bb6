package io.vicinal.embedding;

import io.vicinal.api.EmbeddingModel;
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

  private final EmbeddingModel model;
  private final Encoder documents;
  private final Encoder queries;

  FieldEmbedder(EmbeddingModel model, Encoder documents, Encoder queries) {
    this.model = model;
    this.documents = documents;
    this.queries = queries;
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
}
