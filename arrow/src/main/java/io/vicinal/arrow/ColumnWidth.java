package io.vicinal.arrow;

import java.util.List;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * The bytes that a row takes in columns of {@link ArrowSchemas} whatever it holds. A vector that is
 * null or absent takes as many as any other.
 */
public final class ColumnWidth {
  /** A number, or the offset of a value of any length. */
  private static final long SCALAR_BYTES = 8;

  private ColumnWidth() {}

  /** Of several columns together. */
  public static long of(List<Field> columns) {
    long bytes = 0;
    for (Field column : columns) {
      bytes += of(column);
    }
    return bytes;
  }

  static long of(Field column) {
    if (column.getType() instanceof ArrowType.FixedSizeList vectors) {
      return (long) vectors.getListSize() * Float.BYTES;
    }
    return column.getType() instanceof ArrowType.Struct ? of(column.getChildren()) : SCALAR_BYTES;
  }
}
