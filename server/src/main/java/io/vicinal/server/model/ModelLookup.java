package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.server.text.DocumentModels;

/** Finds the models of a node before any field has them. Thread safe. */
public interface ModelLookup extends QueryEmbedder, DocumentModels {
  /**
   * The model of a name, which may lack its fingerprint.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if this node lacks it
   */
  EmbeddingModel named(String name);

  /** Measures texts for a field that names a model. */
  TokenCounter counter(CollectionSchema schema, String field);
}
