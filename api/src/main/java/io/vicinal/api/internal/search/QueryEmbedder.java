package io.vicinal.api.internal.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import java.util.List;

/** Turns the texts of queries into vectors. Thread safe. */
@FunctionalInterface
public interface QueryEmbedder {
  /** That of a database outside a node, which has no models. */
  QueryEmbedder NONE =
      (schema, field, texts) -> {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "only a node embeds text; pass a vector, such as one of a SentenceEmbedder");
      };

  /** See {@link VectorCollection#embed}. */
  List<DenseVector> embed(CollectionSchema schema, String field, List<TextQuery> texts);
}
