package io.vicinal.core.engine.scan;

import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.segment.Keys;
import io.vicinal.core.segment.RowChunk;
import io.vicinal.core.segment.RowVerifier;
import io.vicinal.core.segment.Rows;
import java.util.List;
import org.apache.arrow.vector.types.pojo.Field;

/** Makes records of rows, with the fields of a projection. */
public record RecordReader(RecordBatches batches) {
  /** Reads the hit of a search, and verifies it unless only its mapped id is wanted. */
  public VectorRecord read(Rows rows, int row) {
    int index = rows.chunkOf(row);
    int inChunk = row - rows.start(index);
    RowChunk stored = rows.chunks().get(index);
    try (RowChunk chunk = stored.openForRow()) {
      if (columns().size() > 1 || chunk.isPositional() || !chunk.equals(stored)) {
        RowVerifier.verifyHit(chunk, columns(), inChunk);
      }
      return read(chunk, inChunk);
    }
  }

  /** Announces one {@linkplain RowChunk#prefetch step} of reading a hit. */
  public void prefetch(Rows rows, int row, int step) {
    int index = rows.chunkOf(row);
    int inChunk = row - rows.start(index);
    rows.chunks().get(index).prefetchRow(columns(), inChunk, step);
  }

  /** The columns that it reads. */
  List<Field> columns() {
    return batches.schema().getFields();
  }

  public VectorRecord read(StoredRow row, RowVerifier verifier) {
    return batches.read(row.verified(verifier, columns()).columns(), row.row());
  }

  VectorRecord read(RowChunk chunk, int row) {
    return batches.read(chunk.columns(), row, Keys.id(chunk.ids(), row));
  }
}
