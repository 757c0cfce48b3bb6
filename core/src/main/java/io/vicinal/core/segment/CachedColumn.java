package io.vicinal.core.segment;

import io.vicinal.api.RecordId;
import io.vicinal.core.io.BlockFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads single ids or vectors of a batch by their position in its file, without loading the batch.
 * Immutable.
 *
 * @param offsets where the column's offsets are in the file; −1 if its values have one size
 * @param values where its bytes or components are
 */
record CachedColumn(BlockFile file, long offsets, long values) {
  RecordId id(int row) {
    if (offsets < 0) {
      return RecordId.of(file.cached().getLong(values + (long) row * Long.BYTES));
    }
    int start = offset(row);
    byte[] text = new byte[offset(row + 1) - start];
    file.cached().getBytes(values + start, text, text.length);
    return RecordId.of(new String(text, StandardCharsets.UTF_8));
  }

  void readVector(int row, int dimension, float[] into, int at) {
    file.cached().getFloats(vectorPosition(row, dimension), into, at, dimension);
  }

  /** The same past the block cache, for a vector whose neighbors in the file nobody wants. */
  void readLoneVector(int row, int dimension, float[] into) {
    ByteBuffer bytes = ByteBuffer.allocate(dimension * Float.BYTES);
    file.read(vectorPosition(row, dimension), bytes);
    bytes.flip().order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(into, 0, dimension);
  }

  /** Announces one {@linkplain RowChunk#prefetch step} of {@link #readLoneVector}. */
  void prefetchVector(int row, int dimension, int step) {
    if (offsets >= 0 && step == 0) {
      long position = offsets + (long) row * Integer.BYTES;
      file.cached().prefetch(position, position + Integer.BYTES);
    } else if (step == 1) {
      long position = vectorPosition(row, dimension);
      file.prefetch(position, position + (long) dimension * Float.BYTES);
    }
  }

  private long vectorPosition(int row, int dimension) {
    return values + (offsets < 0 ? (long) row * dimension : offset(row)) * Float.BYTES;
  }

  private int offset(int row) {
    return file.cached().getInt(offsets + (long) row * Integer.BYTES);
  }
}
