package io.vicinal.core.engine.admission;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import java.util.Set;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Refuses a change that writes the text of an {@link EmbeddingSource} without its vector. A node
 * has embedded such texts before, so this stops the writers that have no model.
 */
final class SourceValidator {
  private SourceValidator() {}

  /** Checks an otherwise valid batch, and throws {@link ErrorCode#INVALID_RECORD}. */
  static void check(VectorSchemaRoot batch, CollectionSchema schema, EmbeddingSource source) {
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector texts = batch.getVector(source.column());
    FieldVector vectors = batch.getVector(source.field());
    Set<String> inherited = Set.of();
    int endOfChunks = 0;
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (changes.isReplace(row)) {
        inherited = WriteBatches.inherited(batch, row);
        endOfChunks = WriteBatches.endOfChunks(schema, batch, row);
      } else if (row == endOfChunks) {
        inherited = Set.of();
      }
      if (changes.writes(row, source.column()) && !inherited.contains(source.column())) {
        boolean keepsVector =
            !changes.writes(row, source.field()) || inherited.contains(source.field());
        if (keepsVector || (vectors.isNull(row) && !isBlank(texts, row))) {
          throw refusal(Keys.id(WriteBatches.ids(batch), row), source);
        }
      }
    }
  }

  private static boolean isBlank(FieldVector texts, int row) {
    return texts.isNull(row) || texts.getObject(row).toString().isBlank();
  }

  private static VicinalException refusal(RecordId id, EmbeddingSource source) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        ("Cannot write '%s' of record %s without '%s', which is embedded from it: bulk loads and"
                + " embedded databases run no model. Add the vector of the model '%s' (null for a"
                + " blank text), or send the record to a node as a plain write")
            .formatted(source.column(), id, source.field(), source.model()));
  }
}
