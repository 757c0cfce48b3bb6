package io.vicinal.client.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.FieldSuccession;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the embeddings for one batch of repairs. A record keeps its vector while its text stays the
 * same or stays null, and equal texts are embedded once. For one thread.
 */
public final class RepairVectors {
  private final CollectionSchema schema;
  private final ComparedColumns columns;
  private final Embedder embedder;
  private final Optional<ChunkDigest> digests;
  private final Map<FieldText, DenseVector> embedded = new HashMap<>();

  /** Computes the vectors of texts, in their order, with the model of a vector field. */
  public interface Embedder {
    /** Returns no vectors if the node is to embed the texts. */
    List<float[]> embed(String field, List<String> texts);
  }

  private record FieldText(String field, String text) {}

  public RepairVectors(CollectionSchema schema, ComparedColumns columns, Embedder embedder) {
    this.schema = schema;
    this.columns = columns;
    this.embedder = embedder;
    this.digests =
        Chunking.in(schema)
            .map(Chunking::vector)
            .filter(field -> columns.texts().containsKey(field))
            .filter(
                any -> ChunkDigest.hasColumn(schema) && !columns.fields().contains(Chunking.DIGEST))
            .map(field ->
                new ChunkDigest(
                    schema.vectorField(field), EmbeddingModel.nameIn(schema, field).orElse("")));
  }

  /** Embeds the texts of some rows that have no vector yet. A blank text needs none. */
  public void embed(List<VectorRecord> rows, Map<RecordId, VectorRecord> stored) {
    digests.ifPresent(digest -> stored.values().forEach(chunk -> reuse(digest, chunk)));
    for (String field : columns.texts().keySet()) {
      List<String> texts =
          rows.stream()
              .filter(row -> find(field, row, stored.get(row.id())).isEmpty())
              .flatMap(row -> text(field, row).stream())
              .filter(text -> !text.isBlank() || !schema.vectorField(field).nullable())
              .distinct()
              .toList();
      List<float[]> vectors = texts.isEmpty() ? List.of() : embedder.embed(field, texts);
      for (int i = 0; i < vectors.size(); i++) {
        embedded.put(new FieldText(field, texts.get(i)), DenseVector.of(vectors.get(i)));
      }
    }
  }

  /** An edit moves the later texts of a document to other chunks. */
  private void reuse(ChunkDigest digest, VectorRecord chunk) {
    String field = digest.field().name();
    DenseVector vector = chunk.vectors().get(field);
    if (vector != null && chunk.attributes().get(Chunking.DIGEST) instanceof Long stored) {
      text(field, chunk)
          .filter(text -> isFromModelChange(field) || digest.of(text, vector.toArray()) == stored)
          .ifPresent(text -> embedded.put(new FieldText(field, text), vector));
    }
  }

  /** Such a field has always followed its text, but the stored digests are the old field's. */
  private boolean isFromModelChange(String field) {
    return FieldSuccession.isSuccessor(schema.layout().properties(), field)
        && EmbeddingSource.in(schema, field).isPresent();
  }

  /** Whether the repair computes the column {@value Chunking#DIGEST}. */
  public boolean writesDigests() {
    return digests.isPresent();
  }

  /** The digest of a chunk. Nothing vouches for a kept vector whose stored digest did not fit. */
  public Optional<Long> digest(VectorRecord row, @Nullable VectorRecord stored) {
    ChunkDigest digest = digests.orElseThrow();
    String field = digest.field().name();
    DenseVector vector = find(field, row, stored).orElse(null);
    return vector == null
        ? Optional.of(0L)
        : text(field, row)
            .filter(text -> Objects.equals(vector, embedded.get(new FieldText(field, text))))
            .map(text -> digest.of(text, vector.toArray()));
  }

  /** The vector of a row's text, if its record has it or {@link #embed} has computed it. */
  public Optional<DenseVector> find(String field, VectorRecord row, @Nullable VectorRecord stored) {
    Optional<String> text = text(field, row);
    return Optional.ofNullable(stored)
        .filter(record -> text(field, record).equals(text))
        .map(record -> record.vectors().get(field))
        .or(() -> text.map(value -> embedded.get(new FieldText(field, value))));
  }

  private Optional<String> text(String field, VectorRecord record) {
    return columns.text(schema, field, record);
  }
}
