package io.vicinal.spark.write;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.spark.functions.FolderModel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;

/**
 * Gives a task's batches of upserts the vectors of each {@link EmbeddingSource}, in place. A task
 * runs only the built-in model: a collection must not choose which folder an executor opens.
 */
record SourceVectors(List<EmbeddingSource> sources) {

  /** Whether this process can embed all sources. */
  boolean hasModels() {
    return sources.stream()
        .allMatch(
            source -> source.hasModel(EmbeddingSource.BUILT_IN_MODEL) && FolderModel.isAvailable());
  }

  /** Also replaces the vectors that rows bring, as a node does: they may be of a former text. */
  void fill(VectorSchemaRoot batch) {
    sources.forEach(source -> fill(batch, source));
  }

  private static void fill(VectorSchemaRoot batch, EmbeddingSource source) {
    FieldVector texts = batch.getVector(source.column());
    FixedSizeListVector vectors = (FixedSizeListVector) batch.getVector(source.field());
    IntStream.range(0, batch.getRowCount()).forEach(vectors::setNull);
    Map<String, List<Integer>> rowsByText =
        IntStream.range(0, batch.getRowCount())
            .filter(row -> !texts.isNull(row))
            .boxed()
            .collect(Collectors.groupingBy(row -> texts.getObject(row).toString()));
    List<String> missing = rowsByText.keySet().stream().filter(text -> !text.isBlank()).toList();
    if (missing.isEmpty()) {
      return;
    }
    FolderModel.BUILT_IN
        .embedDocuments(missing)
        .vectors()
        .forEach(
            (text, vector) ->
                Objects.requireNonNull(rowsByText.get(text))
                    .forEach(row -> set(vectors, row, vector)));
  }

  private static void set(FixedSizeListVector vectors, int row, float[] vector) {
    Float4Vector components = (Float4Vector) vectors.getDataVector();
    for (int i = 0; i < vector.length; i++) {
      components.setSafe(row * vector.length + i, vector[i]);
    }
    vectors.setNotNull(row);
  }
}
