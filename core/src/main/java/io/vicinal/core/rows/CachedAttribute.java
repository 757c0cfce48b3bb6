package io.vicinal.core.rows;

import io.vicinal.api.Attribute;
import io.vicinal.arrow.FlatValues;
import io.vicinal.core.io.CachedInput;
import org.jspecify.annotations.Nullable;

/**
 * Reads single values of a column without children by their position in its file. Immutable.
 *
 * @param validity where the column's validity bits are in the file
 * @param offsets where its offsets are; −1 if its values have one size
 * @param values where its values are
 * @param bits the size of a value, if they have one size
 * @param isNarrow whether its values are short enough to displace other blocks from the cache
 */
record CachedAttribute(
    Attribute attribute,
    CachedInput file,
    long validity,
    long offsets,
    long values,
    int bits,
    boolean isNarrow) {
  private static final byte[] EMPTY = {};

  @Nullable Object read(int row) {
    return bit(validity, row) == 0 ? null : FlatValues.decode(attribute.type(), bytes(row));
  }

  private byte[] bytes(int row) {
    if (bits == 1) {
      return new byte[] {bit(values, row)};
    }
    long start = start(row);
    int count = (int) (start(row + 1) - start);
    if (count == 0) {
      return EMPTY;
    }
    byte[] bytes = new byte[count];
    if (isNarrow) {
      file.getBytes(start, bytes, count);
    } else {
      file.getLoneBytes(start, bytes);
    }
    return bytes;
  }

  private byte bit(long buffer, int row) {
    return (byte) (file.getByte(buffer + row / Byte.SIZE) >> (row % Byte.SIZE) & 1);
  }

  /** {@linkplain CachedInput#touch Touches} one {@linkplain RowGroup#prefetch step} of a read. */
  int touch(int row, int step) {
    if (step == 0) {
      return file.touch(validity + row / Byte.SIZE)
          + file.touch(offsets < 0 ? start(row) : offsetPosition(row));
    }
    return offsets < 0 ? 0 : file.touch(start(row)) + file.touch(start(row + 1));
  }

  private long start(int row) {
    return values
        + (offsets < 0 ? (long) row * bits / Byte.SIZE : file.getInt(offsetPosition(row)));
  }

  private long offsetPosition(int row) {
    return offsets + (long) row * Integer.BYTES;
  }
}
