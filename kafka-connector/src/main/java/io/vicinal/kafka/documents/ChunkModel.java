package io.vicinal.kafka.documents;

import io.vicinal.api.internal.document.TokenCounter;
import java.util.List;

/** The model that measures and embeds chunks. */
public interface ChunkModel {
  /** Counts as the model of a vector field does. */
  TokenCounter tokenCounter(String field);

  /** How many texts to embed together; the consumer can poll between two calls. */
  int chunksPerCall();

  /** The vectors of the texts, in their order. */
  List<float[]> embedChunks(String field, List<String> texts);
}
