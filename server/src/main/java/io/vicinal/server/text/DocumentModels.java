package io.vicinal.server.text;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;

/** Finds the models that a node embeds writes with. Thread safe. */
@FunctionalInterface
public interface DocumentModels {
  /** Those of an endpoint outside a node. */
  DocumentModels NONE =
      (database, collection, field) -> {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT, "only a node embeds text; write the vectors");
      };

  /**
   * The model of a field. One without a model gets the built-in one, if that fits.
   *
   * @param database as the writer may use it
   * @throws VicinalException as {@link EmbeddingModel#register} does; {@link
   *     ErrorCode#INVALID_CONFIGURATION} also if the node lacks the model
   */
  DocumentModel of(VectorDatabase database, VectorCollection collection, String field);

  /** Whether the node has the model of a source. It loads no model. */
  default boolean has(EmbeddingSource source) {
    return false;
  }

  /** Whether the node has that model, and calls an endpoint for it. It loads no model. */
  default boolean hasEndpoint(EmbeddingSource source) {
    return false;
  }
}
