package io.vicinal.protocol;

import io.vicinal.api.DenseVector;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.search.FieldChoice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Texts to turn into vectors: {@code {"texts": ["a heist"]}}.
 *
 * @param field the vector field whose model is used; may be absent where there is one only
 * @param texts in the order of the answer
 */
public record EmbedRequest(@Nullable String field, List<String> texts) {
  /** Refuses a request without texts. */
  public EmbedRequest {
    texts = Required.elements(texts, "texts");
  }

  /** A vector for each text. */
  public record Answer(List<float[]> vectors) {}

  /** Embeds them. */
  public Answer applyTo(VectorCollection collection) {
    List<DenseVector> vectors =
        collection.embed(
            FieldChoice.dense(collection.schema(), field).name(),
            texts.stream().map(TextQuery::new).toList());
    return new Answer(vectors.stream().map(DenseVector::toArray).toList());
  }
}
