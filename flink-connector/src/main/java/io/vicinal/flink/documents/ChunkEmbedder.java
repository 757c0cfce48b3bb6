package io.vicinal.flink.documents;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Printable;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.embedding.FieldEmbedder;
import io.vicinal.embedding.SharedEmbedder;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Embeds chunks with a subtask's share of a model. For the task's thread. */
final class ChunkEmbedder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkEmbedder.class);

  /** A local model cannot be interrupted, so a cancelled task waits for so many texts. */
  private static final int TEXTS_PER_RUN = 16;

  private final SharedEmbedder share;
  private final FieldEmbedder field;
  private long truncated;

  private ChunkEmbedder(SharedEmbedder share, FieldEmbedder field) {
    this.share = share;
    this.field = field;
  }

  /**
   * Loads the model, unless a function or another subtask of the process has. If the field has a
   * source with another model, this one only measures chunks, and the node embeds them.
   */
  static ChunkEmbedder open(String model, CollectionSchema schema, String field) {
    SharedEmbedder share = Models.open(model);
    try {
      boolean isOfNode =
          EmbeddingSource.in(schema, field)
              .filter(source -> !source.hasModel(share.model().name()))
              .filter(source -> !source.hasModel(share.forNewField().model().name()))
              .isPresent();
      return new ChunkEmbedder(
          share, isOfNode ? share.forNewField() : share.forField(schema, field));
    } catch (RuntimeException e) {
      share.close();
      throw e;
    }
  }

  EmbeddingModel model() {
    return field.model();
  }

  TokenCounter tokenCounter() {
    return field.tokenCounter();
  }

  boolean isEndpoint() {
    return share.textsPerRequest().isPresent();
  }

  /** How many texts to embed at once. */
  int batchSize() {
    return share.textsPerRequest().orElse(TEXTS_PER_RUN);
  }

  List<float[]> embed(List<String> texts) {
    return field.embedDocuments(texts, index -> countTruncation());
  }

  /** Only chunks that the job has cut by itself can be too long. Logs at each power of two. */
  private void countTruncation() {
    truncated++;
    if (Long.bitCount(truncated) == 1) {
      LOG.warn(
          "The sink has truncated chunks that are longer than model '{}' reads: {} so far in this"
              + " subtask. Make shorter chunks, or write whole documents",
          Printable.of(model().name()),
          truncated);
    }
  }

  @Override
  public void close() {
    share.close();
  }
}
