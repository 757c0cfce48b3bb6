package io.vicinal.core.engine.admission;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.VectorColumn;
import java.util.List;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Refuses chunks whose text was edited beside their vector, as their digests show. */
final class DigestValidator {
  private DigestValidator() {}

  /** Checks an otherwise valid batch, and throws as {@link ChunkDigest#check} does. */
  static void check(VectorSchemaRoot batch, CollectionSchema schema) {
    if (!ChunkDigest.isIn(schema)) {
      return;
    }
    Chunking chunking = Chunking.in(schema).orElseThrow();
    VectorField field = schema.vectorField(chunking.vector());
    ChunkDigest digest =
        new ChunkDigest(field, EmbeddingModel.nameIn(schema, field.name()).orElse(""));
    FieldVector texts = batch.getVector(chunking.text());
    FieldVector lists = batch.getVector(field.name());
    BigIntVector digests = (BigIntVector) batch.getVector(ChunkDigest.COLUMN);
    List<FieldVector> all = List.of(texts, lists, digests);
    ChangeColumn changes = ChangeColumn.of(batch);
    VectorColumn vectors = VectorColumn.of(lists, field);
    float[] components = new float[field.dimension()];
    for (int i = 0; i < batch.getRowCount(); i++) {
      int row = i;
      if (all.stream().allMatch(each -> changes.writes(row, each.getName()))
          && !lists.isNull(row)
          && !digests.isNull(row)) {
        vectors.read(row, components, 0);
        String text = texts.isNull(row) ? "" : texts.getObject(row).toString();
        digest.check(Keys.id(WriteBatches.ids(batch), row), text, components, digests.get(row));
      }
    }
  }
}
