package io.vicinal.core.rows;

import io.vicinal.api.VectorField;
import io.vicinal.arrow.AbsentVectors;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.HalfFloats;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.jspecify.annotations.Nullable;

/**
 * Reads the vectors of a column of float32 or float16 lists as float32. The lists are of fixed size
 * or, where a {@linkplain SegmentSchema segment} stores a nullable field, of variable size. Safe
 * for use by several threads, while the column is.
 */
public abstract class VectorColumn {
  final int dimension;

  /** Says where rows start; null for lists of fixed size. */
  private final @Nullable ListVector lists;

  private VectorColumn(int dimension, @Nullable ListVector lists) {
    this.dimension = dimension;
    this.lists = lists;
  }

  /** The vectors of a column of a field. */
  public static VectorColumn of(FieldVector column, VectorField field) {
    ListVector lists = column instanceof ListVector variable ? variable : null;
    int count =
        lists == null && !(column instanceof AbsentVectors)
            ? Math.multiplyExact(column.getValueCount(), field.dimension())
            : components(column).getValueCount();
    ByteBuffer bytes = bytes(column, 0, count);
    return width(column) == Float.BYTES
        ? new Floats(bytes.asFloatBuffer(), field.dimension(), lists)
        : new Halves(bytes.asShortBuffer(), field.dimension(), lists);
  }

  /** The bytes that a component takes in a column. */
  static int width(FieldVector column) {
    return ((BaseFixedWidthVector) components(column)).getTypeWidth();
  }

  /** The memory of some components of a column. */
  static ByteBuffer bytes(FieldVector column, int from, int count) {
    int width = width(column);
    return components(column)
        .getDataBuffer()
        .nioBuffer((long) from * width, Math.multiplyExact(count, width))
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Whether a column holds dense vectors, in either layout. */
  static boolean holdsVectors(FieldVector column) {
    return column instanceof FixedSizeListVector
        || (column instanceof ListVector
            && column.getField().getMetadata().containsKey(ArrowSchemas.METRIC));
  }

  /** The components of all vectors of a column. */
  static FieldVector components(FieldVector column) {
    return column instanceof ListVector lists
        ? lists.getDataVector()
        : ((FixedSizeListVector) column).getDataVector();
  }

  /** Copies the components of a row that has a vector to {@code into}, from {@code offset} on. */
  public abstract void read(int row, float[] into, int offset);

  /** Where a row that has a vector begins among the components. */
  final int start(int row) {
    return lists == null ? row * dimension : lists.getElementStartIndex(row);
  }

  private static final class Floats extends VectorColumn {
    private final FloatBuffer components;

    Floats(FloatBuffer components, int dimension, @Nullable ListVector lists) {
      super(dimension, lists);
      this.components = components;
    }

    @Override
    public void read(int row, float[] into, int offset) {
      components.get(start(row), into, offset, dimension);
    }
  }

  private static final class Halves extends VectorColumn {
    private final ShortBuffer components;

    Halves(ShortBuffer components, int dimension, @Nullable ListVector lists) {
      super(dimension, lists);
      this.components = components;
    }

    @Override
    public void read(int row, float[] into, int offset) {
      HalfFloats.widen(components, start(row), into, offset, dimension);
    }
  }
}
