package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/** Does the work of a {@link SentenceEmbedder}, which documents each method. Thread-safe. */
interface Model {
  EmbeddingModel model();

  List<EmbeddingModel> fieldModels();

  FieldEmbedder forField(CollectionSchema schema, String field);

  FieldEmbedder forNewField();

  List<float[]> embedAll(List<String> texts, IntConsumer truncated);

  OptionalInt textsPerRequest();

  void close();
}
