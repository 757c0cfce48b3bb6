package io.vicinal.flink.columns;

import static io.vicinal.flink.batch.DirectConverter.NOT_DIRECT;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ElementType;
import io.vicinal.api.IdType;
import io.vicinal.api.Precision;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.client.MutationSize;
import io.vicinal.formats.mapping.UnavailableValue;
import java.util.function.Function;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Takes one column of rows into a batch without an object for each value. For one thread, which
 * measures a row and then writes it.
 */
interface DirectColumn {
  /** The bytes of a value that is not null, if it is sure to fit; otherwise {@code NOT_DIRECT}. */
  long measure(RowData row, int position);

  void write(RowData row, int position, FieldVector column, int index);

  /** Whether the value that was just measured has Debezium's placeholder. */
  default boolean holds(UnavailableValue placeholder) {
    return false;
  }

  static DirectColumn ofId(IdType type) {
    return type == IdType.INT64
        ? new Fixed(ScalarType.INT64)
        : new Text(new Utf8Scratch(), 1, RecordId.MAX_STRING_BYTES);
  }

  /**
   * The column of an attribute.
   *
   * @param boxed reads a row's value as the api has it, for the types without a shorter way
   */
  static DirectColumn ofAttribute(
      LogicalType column, AttributeType type, Function<RowData, Object> boxed) {
    if (!(type instanceof ScalarType scalar) || !ColumnTypes.fits(column, type)) {
      return new Boxed(type, boxed);
    }
    return switch (scalar) {
      case BOOLEAN, INT32, INT64, FLOAT32, FLOAT64, DATE -> new Fixed(scalar);
      case STRING, JSON -> new Text(new Utf8Scratch(), 0, Integer.MAX_VALUE);
      case TIMESTAMP, BINARY -> new Boxed(type, boxed);
    };
  }

  /** Types of which every value fits. */
  record Fixed(ScalarType type) implements DirectColumn {
    @Override
    public long measure(RowData row, int position) {
      return Long.BYTES;
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      switch (type) {
        case BOOLEAN -> ((BitVector) column).setSafe(index, row.getBoolean(position) ? 1 : 0);
        case INT32 -> ((IntVector) column).setSafe(index, row.getInt(position));
        case INT64 -> ((BigIntVector) column).setSafe(index, row.getLong(position));
        case FLOAT32 -> ((Float4Vector) column).setSafe(index, row.getFloat(position));
        case FLOAT64 -> ((Float8Vector) column).setSafe(index, row.getDouble(position));
        case DATE -> ((DateDayVector) column).setSafe(index, row.getInt(position));
        default -> throw new IllegalStateException(type + " has no fixed width");
      }
    }
  }

  /** Strings of so many bytes. */
  record Text(Utf8Scratch scratch, int least, int most) implements DirectColumn {
    @Override
    public long measure(RowData row, int position) {
      boolean wellFormed = scratch.take(row.getString(position));
      int length = scratch.length();
      return wellFormed && length >= least && length <= most ? length : NOT_DIRECT;
    }

    @Override
    public boolean holds(UnavailableValue placeholder) {
      return scratch.holds(placeholder);
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      scratch.writeTo(column, index);
    }
  }

  /** Vectors. */
  record Components(VectorField field, ElementType type) implements DirectColumn {
    private static final float LEAST_HALF = 0x1p-24f;
    private static final float LARGEST_HALF = 65_504;

    @Override
    public long measure(RowData row, int position) {
      ArrayData array = row.getArray(position);
      if (array.size() != field.dimension()) {
        return NOT_DIRECT;
      }
      float largest = 0;
      for (int i = 0; i < field.dimension(); i++) {
        if (array.isNullAt(i) || !Float.isFinite(component(array, i))) {
          return NOT_DIRECT;
        }
        float magnitude = Math.abs(component(array, i));
        largest = magnitude > largest ? magnitude : largest;
      }
      return surelyFits(largest) ? (long) Float.BYTES * field.dimension() : NOT_DIRECT;
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      ArrayData array = row.getArray(position);
      FixedSizeListVector lists = (FixedSizeListVector) column;
      int start = lists.startNewValue(index);
      Float4Vector components = (Float4Vector) lists.getDataVector();
      for (int i = 0; i < field.dimension(); i++) {
        components.setSafe(start + i, component(array, i));
      }
    }

    /** Whether the largest magnitude is neither zero nor infinite in the field's precision. */
    private boolean surelyFits(float largest) {
      return field.precision() == Precision.FLOAT32
          ? largest > 0
          : largest >= LEAST_HALF && largest <= LARGEST_HALF;
    }

    private float component(ArrayData array, int i) {
      return type == ElementType.FLOAT64 ? (float) array.getDouble(i) : array.getFloat(i);
    }
  }

  /** Sparse vectors, which become objects to be sorted and checked. */
  final class Sparse implements DirectColumn {
    private final Function<RowData, SparseVector> reader;
    private SparseVector vector = SparseVector.of(new int[0], new float[0]);

    Sparse(Function<RowData, SparseVector> reader) {
      this.reader = reader;
    }

    @Override
    public long measure(RowData row, int position) {
      vector = reader.apply(row);
      return (long) (Integer.BYTES + Float.BYTES) * vector.size();
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      ColumnValues.writeSparse(column, index, vector);
    }
  }

  /** Ids that no column holds as they are. */
  final class Ids implements DirectColumn {
    private final RowKey key;
    private RecordId id = RecordId.of(0);

    Ids(RowKey key) {
      this.key = key;
    }

    @Override
    public long measure(RowData row, int position) {
      id = key.id(row);
      return MutationSize.ofValue(RecordRows.value(id));
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      ColumnValues.writeId(column, index, id);
    }
  }

  /** Values that do become objects, so that the vectors beside them need not. */
  final class Boxed implements DirectColumn {
    private final AttributeType type;
    private final Function<RowData, Object> reader;
    private Object value = "";

    private Boxed(AttributeType type, Function<RowData, Object> reader) {
      this.type = type;
      this.reader = reader;
    }

    @Override
    public long measure(RowData row, int position) {
      value = reader.apply(row);
      return type.accepts(value) ? MutationSize.ofValue(value) : NOT_DIRECT;
    }

    @Override
    public boolean holds(UnavailableValue placeholder) {
      return placeholder.isPartOf(value);
    }

    @Override
    public void write(RowData row, int position, FieldVector column, int index) {
      ColumnValues.write(type, column, index, value);
    }
  }
}
