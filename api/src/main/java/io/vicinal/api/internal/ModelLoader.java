package io.vicinal.api.internal;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextScorer;
import java.util.List;
import java.util.Optional;

/**
 * Opens the folder of an embedding model, for connectors whose jars lack the module that reads it.
 * They find it through {@link java.util.ServiceLoader}.
 */
public interface ModelLoader {
  /** A model that stays open as long as its process runs. Thread safe. */
  interface Loaded {
    /** Name and dimension of the vectors of {@link #embedDocuments}. */
    EmbeddingModel model();

    /** The vector of a text that may be a document or a query. */
    float[] embed(String text);

    /** The vectors to store, in the order of the texts. */
    List<float[]> embedDocuments(List<String> texts);

    /** Measures the texts of {@link #embedDocuments}. */
    TokenCounter tokenCounter();

    /** The most documents of a call that is to be retried as a whole. */
    int batchSize();

    /** The settings of an endpoint that affect vectors but not the model's name; empty if local. */
    Optional<String> deployment();
  }

  /** Loads a model, or throws {@link io.vicinal.api.ErrorCode#INVALID_CONFIGURATION}. */
  Loaded load(String folder);

  /** Loads a reranking model that stays open, or throws as {@link #load} does. */
  default TextScorer loadReranker(String folder) {
    throw new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot rerank with %s: the jar vicinal-embedding is of an earlier release; replace it"
            .formatted(folder));
  }
}
