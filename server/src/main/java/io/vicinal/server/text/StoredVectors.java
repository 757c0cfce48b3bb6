package io.vicinal.server.text;

import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.schema.SchemaHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the vectors that stored records have for their texts. It needs no digest: a field that has
 * had its source from the start holds only embeddings of its texts. For one thread.
 */
final class StoredVectors {
  private static final int DOCUMENTS_PER_SCAN = 256;
  private static final int RECORDS_PER_GET = 256;

  private final VectorCollection collection;
  private final Supplier<Optional<SchemaHistory>> schemas;
  private final Map<String, Optional<EmbeddingSource>> trusted = new HashMap<>();

  StoredVectors(VectorCollection collection, Supplier<Optional<SchemaHistory>> schemas) {
    this.collection = collection;
    this.schemas = schemas;
  }

  /** The vectors in a field of those texts that the replaced records have already. */
  TextVectors find(String field, List<? extends Mutation> changes, List<String> texts) {
    TextVectors found = new TextVectors();
    List<RecordId> documents =
        changes.stream().filter(Mutation.Replace.class::isInstance).map(Mutation::id).toList();
    if (!documents.isEmpty() && !texts.isEmpty()) {
      trusted
          .computeIfAbsent(field, this::trustedSource)
          .ifPresent(source -> read(source, documents, Set.copyOf(texts), found));
    }
    // A writer from before a change of model keeps only the former field's vectors by itself.
    if (!texts.isEmpty()
        && FieldSuccession.allIn(collection.schema()).stream()
            .anyMatch(change -> change.successor().equals(field))) {
      trusted
          .computeIfAbsent(field, this::trustedSource)
          .ifPresent(source -> readUpserted(source, changes, Set.copyOf(texts), found));
    }
    return found;
  }

  private void readUpserted(
      EmbeddingSource source,
      List<? extends Mutation> changes,
      Set<String> texts,
      TextVectors found) {
    List<RecordId> ids =
        changes.stream().filter(Mutation.Upsert.class::isInstance).map(Mutation::id).toList();
    Projection fields = Projection.of(source.column(), source.field());
    for (int first = 0; first < ids.size(); first += RECORDS_PER_GET) {
      collection
          .get(ids.subList(first, Math.min(ids.size(), first + RECORDS_PER_GET)), fields)
          .forEach(record -> keep(source, record, texts, found));
    }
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
              chunk -> keep(source, chunk, texts, found));
    }
  }

  private static void keep(
      EmbeddingSource source, VectorRecord record, Set<String> texts, TextVectors found) {
    DenseVector vector = record.vectors().get(source.field());
    if (vector != null
        && record.attributes().get(source.column()) instanceof String text
        && texts.contains(text)) {
      found.put(text, vector.toArray());
    }
  }

  private Optional<EmbeddingSource> trustedSource(String field) {
    return EmbeddingSource.in(collection.schema(), field)
        .filter(source ->
            schemas
                .get()
                .filter(all -> all.hasOriginalSource(collection.schemaId(), source))
                .isPresent());
  }
}
