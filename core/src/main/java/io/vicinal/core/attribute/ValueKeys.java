package io.vicinal.core.attribute;

import java.util.function.Consumer;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.complex.ListVector;

/** Reads the values of Arrow columns as filters compare them, and makes their {@link SortKeys}. */
public final class ValueKeys {
  private ValueKeys() {}

  /** The key of a value, or of its absence. Not for a JSON document. */
  public static byte[] of(FieldVector column, int row) {
    return column.isNull(row) ? SortKeys.ofNull() : ofPresent(column, row);
  }

  /** Hands over the keys of the elements of a list that are not null. */
  public static void ofElements(ListVector lists, int row, Consumer<byte[]> keys) {
    if (lists.isNull(row)) {
      return;
    }
    FieldVector elements = lists.getDataVector();
    int end = lists.getElementEndIndex(row);
    for (int i = lists.getElementStartIndex(row); i < end; i++) {
      if (!elements.isNull(i)) {
        keys.accept(ofPresent(elements, i));
      }
    }
  }

  private static byte[] ofPresent(FieldVector column, int row) {
    if (column instanceof BaseVariableWidthVector texts) {
      return SortKeys.ofUtf8(valueBytes(texts, row, KeyRanges.KEY_BYTES));
    } else if (column instanceof Float4Vector || column instanceof Float8Vector) {
      return SortKeys.ofFloat(asDouble(column, row));
    } else if (column instanceof DecimalVector) {
      ArrowBuf data = column.getDataBuffer();
      long at = (long) row * DecimalVector.TYPE_WIDTH;
      return SortKeys.of(data.getLong(at + Long.BYTES), data.getLong(at));
    }
    return column instanceof BaseFixedWidthVector
        ? SortKeys.of(asLong(column, row))
        : SortKeys.ofUnordered();
  }

  /** A float32 or float64 that is not null. */
  public static double asDouble(FieldVector column, int row) {
    double value =
        column instanceof Float4Vector floats ? floats.get(row) : ((Float8Vector) column).get(row);
    // Adding zero turns -0 into +0, which is as large.
    return value + 0.0;
  }

  /** An integer, boolean, date or time that is not null. */
  public static long asLong(FieldVector column, int row) {
    if (column instanceof BigIntVector longs) {
      return longs.get(row);
    } else if (column instanceof IntVector ints) {
      return ints.get(row);
    } else if (column instanceof DateDayVector days) {
      return days.get(row);
    } else if (column instanceof TimeStampVector micros) {
      return micros.get(row);
    } else if (column instanceof BitVector bits) {
      return bits.get(row);
    } else if (column instanceof BaseIntVector narrow) {
      return narrow.getValueAsLong(row);
    } else if (column instanceof TimeMicroVector micros) {
      return micros.get(row);
    }
    throw new IllegalStateException("no order on the column " + column.getField());
  }

  /** The first bytes of a text that is not null. */
  public static byte[] valueBytes(BaseVariableWidthVector column, int row, int most) {
    long start = column.getStartOffset(row);
    byte[] bytes = new byte[Math.min(most, column.getValueLength(row))];
    column.getDataBuffer().getBytes(start, bytes);
    return bytes;
  }
}
