package io.vicinal.arrow;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ChunkDigest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;

/** Fills the vectors of a source in a batch of writes, in place. For one thread. */
public record SourceColumns(VectorSchemaRoot batch, EmbeddingSource source) {
  /** The number of rows that have a vector. */
  public int vectorCount() {
    return batch.getRowCount() - vectors().getNullCount();
  }

  /** Removes the vectors that the rows bring, which may be those of a former text. */
  public void clear() {
    IntStream.range(0, batch.getRowCount()).forEach(vectors()::setNull);
  }

  /** As {@link #clear()}, but keeps the vectors that the digests of chunks prove. */
  public void clearUnproven(CollectionSchema schema) {
    if (!ChunkDigest.hasColumn(schema)) {
      clear();
      return;
    }
    ChunkDigest digest = new ChunkDigest(schema.vectorField(source.field()), source.model());
    FieldVector digests = batch.getVector(ChunkDigest.COLUMN);
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (!vectors().isNull(row)
          && !Long.valueOf(digest.of(text(row), vector(row))).equals(digests.getObject(row))) {
        vectors().setNull(row);
      }
    }
  }

  /** The positions of the rows that have a vector. */
  public List<Integer> rowsWithVector() {
    return IntStream.range(0, batch.getRowCount())
        .filter(row -> !vectors().isNull(row))
        .boxed()
        .toList();
  }

  /** The id, the text and the vector of a row that has a vector. */
  public VectorRecord record(IdType type, int row) {
    return new VectorRecord(
        ColumnValues.readId(type, WriteBatches.ids(batch), row),
        Map.of(source.field(), DenseVector.of(vector(row))),
        Map.of(source.column(), text(row)));
  }

  /**
   * Replaces the vectors of some rows with those of their texts.
   *
   * @param filler embeds the {@link #missingTexts}
   * @return the rows that keep their vector, because their text has got none
   */
  public List<Integer> embedAgain(Collection<Integer> rows, Runnable filler) {
    // A null leaves the components in place.
    rows.forEach(vectors()::setNull);
    filler.run();
    List<Integer> unembedded = rows.stream().filter(vectors()::isNull).toList();
    unembedded.forEach(vectors()::setNotNull);
    return unembedded;
  }

  /** Removes the vector of one row. */
  public void clearRow(int row) {
    vectors().setNull(row);
  }

  private float[] vector(int row) {
    Float4Vector components = (Float4Vector) vectors().getDataVector();
    float[] vector = new float[vectors().getListSize()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = components.get(row * vector.length + i);
    }
    return vector;
  }

  /** The texts that lack their vector, each once. A blank text needs none. */
  public List<String> missingTexts() {
    return missingRows().mapToObj(this::text).distinct().toList();
  }

  /** The {@link #missingTexts}, each with the id of its first row. */
  public Map<String, RecordId> idsOfMissingTexts(IdType type) {
    Map<String, RecordId> ids = new LinkedHashMap<>();
    missingRows()
        .forEach(row ->
            ids.putIfAbsent(text(row), ColumnValues.readId(type, WriteBatches.ids(batch), row)));
    return ids;
  }

  /** Gives each row without a vector that of its text, if there is one. */
  public void fill(Map<String, float[]> byText) {
    for (int row : missingRows().toArray()) {
      float[] vector = byText.get(text(row));
      if (vector != null) {
        set(row, vector);
      }
    }
  }

  private void set(int row, float[] vector) {
    Float4Vector components = (Float4Vector) vectors().getDataVector();
    for (int i = 0; i < vector.length; i++) {
      components.setSafe(row * vector.length + i, vector[i]);
    }
    vectors().setNotNull(row);
  }

  private IntStream missingRows() {
    return IntStream.range(0, batch.getRowCount())
        .filter(vectors()::isNull)
        .filter(row -> !text(row).isBlank());
  }

  private String text(int row) {
    return Objects.toString(batch.getVector(source.column()).getObject(row), "");
  }

  private FixedSizeListVector vectors() {
    return (FixedSizeListVector) batch.getVector(source.field());
  }
}
