package io.vicinal.core.segment;

import io.vicinal.api.RecordId;
import io.vicinal.core.io.CachedInput;
import java.nio.charset.StandardCharsets;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.ListVector;

/**
 * Reads single ids or vectors of a batch that is not in memory, through the block cache. Immutable.
 *
 * @param offsets where the column's offsets are in the file; −1 if its values have one size
 * @param values where its bytes or components are
 */
record CachedColumn(CachedInput file, long offsets, long values) {
  /** Finds the buffers of a column of ids or vectors in its file. */
  static CachedColumn of(StoredBatch batch, FieldVector column) {
    boolean hasOffsets = column instanceof VarCharVector || column instanceof ListVector;
    FieldVector values =
        VectorColumn.holdsVectors(column) ? VectorColumn.components(column) : column;
    return new CachedColumn(
        batch.file().cached(),
        hasOffsets ? batch.position(column.getOffsetBuffer()) : -1,
        batch.position(values.getDataBuffer()));
  }

  RecordId id(int row) {
    if (offsets < 0) {
      return RecordId.of(file.getLong(values + (long) row * Long.BYTES));
    }
    int start = offset(row);
    byte[] text = new byte[offset(row + 1) - start];
    file.getBytes(values + start, text, text.length);
    return RecordId.of(new String(text, StandardCharsets.UTF_8));
  }

  void readVector(int row, int dimension, float[] into, int at) {
    long first = offsets < 0 ? (long) row * dimension : offset(row);
    file.getFloats(values + first * Float.BYTES, into, at, dimension);
  }

  private int offset(int row) {
    return file.getInt(offsets + (long) row * Integer.BYTES);
  }
}
