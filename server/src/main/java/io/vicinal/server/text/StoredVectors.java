package io.vicinal.server.text;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.model.TextVectors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the vectors that the stored chunks of documents have for their texts. It needs no digest: a
 * field that has had its source from the start holds only embeddings of its texts. For one thread.
 */
final class StoredVectors {
  private static final int DOCUMENTS_PER_SCAN = 256;

  private final VectorCollection collection;
  private final Map<String, Optional<EmbeddingSource>> trusted = new HashMap<>();

  StoredVectors(VectorCollection collection) {
    this.collection = collection;
  }

  /** The vectors in a field of those texts that the replaced documents have already. */
  TextVectors find(String field, List<? extends Mutation> changes, List<String> texts) {
    TextVectors found = new TextVectors();
    List<RecordId> documents =
        changes.stream().filter(Mutation.Replace.class::isInstance).map(Mutation::id).toList();
    if (!documents.isEmpty() && !texts.isEmpty()) {
      trusted
          .computeIfAbsent(field, this::trustedSource)
          .ifPresent(source -> read(source, documents, Set.copyOf(texts), found));
    }
    return found;
  }

  private void read(
      EmbeddingSource source, List<RecordId> documents, Set<String> texts, TextVectors found) {
    DocumentKey key = DocumentKey.of(collection.schema());
    ScanRequest all = ScanRequest.ALL.returning(Projection.of(source.column(), source.field()));
    for (int first = 0; first < documents.size(); first += DOCUMENTS_PER_SCAN) {
      int end = Math.min(documents.size(), first + DOCUMENTS_PER_SCAN);
      DocumentBatch.StoredChunks.of(collection)
          .scan(
              all.where(key.around(documents.subList(first, end))),
              chunk -> {
                DenseVector vector = chunk.vectors().get(source.field());
                if (vector != null
                    && chunk.attributes().get(source.column()) instanceof String text
                    && texts.contains(text)) {
                  found.put(text, vector.toArray());
                }
              });
    }
  }

  private Optional<EmbeddingSource> trustedSource(String field) {
    return EmbeddingSource.in(collection.schema(), field)
        .filter(
            source ->
                IntStream.range(0, collection.schemaId())
                    .noneMatch(id -> mayRedeclare(schema(id), schema(id + 1), source.model())));
  }

  private CollectionSchema schema(int id) {
    return collection.atSchema(id).schema();
  }

  /**
   * Whether a schema change may have given a source with this model to a field that had vectors
   * already. It counts the fields, because their names may change too.
   */
  private static boolean mayRedeclare(
      CollectionSchema before, CollectionSchema after, String model) {
    Map<String, String> former = columnsByField(before, model);
    Map<String, String> present = columnsByField(after, model);
    int addedFields = Math.max(0, after.vectorFields().size() - before.vectorFields().size());
    return present.size() - former.size() > addedFields
        || present.keySet().stream()
            .filter(field -> before.findVectorField(field).isPresent())
            .anyMatch(
                field ->
                    !Objects.equals(former.get(field), present.get(field))
                        && (!former.containsKey(field)
                            || before.layout().order().contains(present.get(field))
                            || after.layout().order().contains(former.get(field))));
  }

  private static Map<String, String> columnsByField(CollectionSchema schema, String model) {
    return EmbeddingSource.allIn(schema).stream()
        .filter(source -> source.hasModel(model))
        .collect(Collectors.toMap(EmbeddingSource::field, EmbeddingSource::column));
  }
}
