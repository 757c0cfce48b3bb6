package io.vicinal.arrow.digest;

import io.vicinal.api.Precision;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.HalfFloats;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.FloatingPointVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;

/**
 * Hashes the values of one Arrow column in place, until the column is loaded again. Nodes and
 * callers of different releases compare these hashes, so the encoding must never change.
 */
@FunctionalInterface
interface ColumnHash {
  /** Hashes the value in a row. The seed is the hash of the values that precede it. */
  long hash(int row, long seed);

  /** Hashes ids, attributes or sparse vectors. */
  static ColumnHash of(FieldVector column) {
    return withNulls(column, ofValues(column));
  }

  /** Hashes dense vectors in the precision that a sealed segment stores. */
  static ColumnHash ofVectors(VectorField field, FieldVector column) {
    ByteBuffer floats = bytes(column.getChildrenFromFields().get(0));
    int dimension = field.dimension();
    if (field.precision() == Precision.FLOAT32) {
      return withNulls(column, ofFixedWidth(floats, dimension * Float.BYTES));
    }
    ByteBuffer halves = ByteBuffer.allocate(dimension * Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return withNulls(
        column,
        (row, seed) -> {
          HalfFloats.narrow(
              floats.asFloatBuffer().slice(row * dimension, dimension), halves.asShortBuffer());
          return Xxh64.hash(halves, 0, halves.capacity(), seed);
        });
  }

  /**
   * Changes the hash only where a text lacks its vector. A blank text needs none, because only some
   * writers embed it. A vector without a text is the writer's own.
   */
  static ColumnHash ofMismatch(FieldVector vectors, FieldVector texts) {
    return (row, seed) -> {
      boolean fits =
          texts.isNull(row) || !vectors.isNull(row) || texts.getObject(row).toString().isBlank();
      return fits ? seed : Xxh64.hash(1, seed);
    };
  }

  /** Hashes several columns, one after the other. */
  static ColumnHash chain(List<ColumnHash> columns) {
    ColumnHash[] all = columns.toArray(ColumnHash[]::new);
    return (row, seed) -> {
      long hash = seed;
      for (ColumnHash column : all) {
        hash = column.hash(row, hash);
      }
      return hash;
    };
  }

  /** The inverted seed tells a null from every value. */
  private static ColumnHash withNulls(FieldVector column, ColumnHash values) {
    return (row, seed) -> column.isNull(row) ? Xxh64.hash(0, ~seed) : values.hash(row, seed);
  }

  private static ColumnHash ofValues(FieldVector column) {
    if (column instanceof BitVector bits) {
      return (row, seed) -> Xxh64.hash(bits.get(row), seed);
    }
    if (column instanceof FloatingPointVector numbers) {
      // Gives every NaN the same bits.
      return (row, seed) ->
          Xxh64.hash(Double.doubleToLongBits(numbers.getValueAsDouble(row)), seed);
    }
    if (column instanceof BaseFixedWidthVector fixed) {
      return ofFixedWidth(bytes(column), fixed.getTypeWidth());
    }
    if (column instanceof BaseVariableWidthVector variable) {
      ByteBuffer bytes = bytes(column);
      return (row, seed) ->
          Xxh64.hash(bytes, variable.getStartOffset(row), variable.getEndOffset(row), seed);
    }
    if (column instanceof ListVector lists) {
      return ofLists(lists);
    }
    return chain(
        ((StructVector) column).getChildrenFromFields().stream().map(ColumnHash::of).toList());
  }

  private static ColumnHash ofFixedWidth(ByteBuffer bytes, int width) {
    return (row, seed) -> Xxh64.hash(bytes, row * width, (row + 1) * width, seed);
  }

  /** The entries of a map are summed, because writers do not agree on their order. */
  private static ColumnHash ofLists(ListVector lists) {
    ColumnHash elements = of(lists.getDataVector());
    boolean isMap = lists instanceof MapVector;
    return (row, seed) -> {
      int start = lists.getElementStartIndex(row);
      int end = lists.getElementEndIndex(row);
      long hash = Xxh64.hash((long) end - start, seed);
      for (int i = start; i < end; i++) {
        hash = isMap ? hash + elements.hash(i, seed) : elements.hash(i, hash);
      }
      return hash;
    };
  }

  private static ByteBuffer bytes(FieldVector column) {
    ArrowBuf data = column.getDataBuffer();
    return data.nioBuffer(0, Math.toIntExact(data.capacity())).order(ByteOrder.LITTLE_ENDIAN);
  }
}
