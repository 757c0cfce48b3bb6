package io.vicinal.core.rows;

import io.vicinal.api.RecordId;
import io.vicinal.arrow.HalfFloats;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.vector.VectorSource;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads single ids or vectors of a batch by their position in its file, without loading the batch.
 * Immutable.
 *
 * @param offsets where the column's offsets are in the file; −1 if its values have one size
 * @param values where its bytes or components are
 * @param width the bytes of a component, in a column of vectors
 */
record CachedColumn(BlockFile file, long offsets, long values, int width) {
  RecordId id(int row) {
    if (offsets < 0) {
      return RecordId.of(file.cached().getLong(values + (long) row * Long.BYTES));
    }
    int start = offset(row);
    byte[] text = new byte[offset(row + 1) - start];
    file.cached().getBytes(values + start, text, text.length);
    return RecordId.of(new String(text, StandardCharsets.UTF_8));
  }

  /** As {@link CachedAttribute#touch}, for {@link #id}. */
  int touchId(int row, int step) {
    if (offsets < 0) {
      return step == 0 ? file.cached().touch(values + (long) row * Long.BYTES) : 0;
    }
    return file.cached()
        .touch(step == 0 ? offsets + (long) row * Integer.BYTES : values + offset(row));
  }

  /** The vectors by their rows, through the block cache. */
  VectorSource vectors(int dimension) {
    if (width == Float.BYTES) {
      return (row, into, at) ->
          file.cached().getFloats(vectorPosition(row, dimension), into, at, dimension);
    }
    return (row, into, at) -> {
      byte[] bytes = new byte[dimension * width];
      file.cached().getBytes(vectorPosition(row, dimension), bytes, bytes.length);
      decode(ByteBuffer.wrap(bytes), into, at, dimension);
    };
  }

  /** Reads past the block cache, for a vector whose neighbors in the file nobody wants. */
  void readLoneVector(int row, int dimension, float[] into) {
    ByteBuffer bytes = ByteBuffer.allocate(dimension * width);
    file.read(vectorPosition(row, dimension), bytes);
    decode(bytes.flip(), into, 0, dimension);
  }

  private void decode(ByteBuffer bytes, float[] into, int at, int dimension) {
    bytes.order(ByteOrder.LITTLE_ENDIAN);
    if (width == Float.BYTES) {
      bytes.asFloatBuffer().get(into, at, dimension);
    } else {
      HalfFloats.widen(bytes.asShortBuffer(), 0, into, at, dimension);
    }
  }

  /** Announces one {@linkplain RowGroup#prefetch step} of {@link #readLoneVector}. */
  void prefetchVector(int row, int dimension, int step) {
    if (offsets >= 0 && step == 0) {
      long position = offsets + (long) row * Integer.BYTES;
      file.cached().prefetch(position, position + Integer.BYTES);
    } else if (step == 1) {
      long position = vectorPosition(row, dimension);
      file.prefetch(position, position + (long) dimension * width);
    }
  }

  private long vectorPosition(int row, int dimension) {
    return values + (offsets < 0 ? (long) row * dimension : offset(row)) * width;
  }

  private int offset(int row) {
    return file.cached().getInt(offsets + (long) row * Integer.BYTES);
  }
}
