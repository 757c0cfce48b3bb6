package io.vicinal.arrow;

import io.vicinal.api.AttributeType;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.Timestamps;
import io.vicinal.api.Variant;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.SmallIntVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampMicroTZVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.BaseListVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.StructVector;

/**
 * Single values in columns laid out as {@link ArrowSchemas} says, in both directions. Columns grow
 * as they are written; the rows of a column are written in ascending order.
 */
public final class ColumnValues {
  private ColumnValues() {}

  /** The key in a row. */
  public static RecordId readId(IdType type, FieldVector column, int row) {
    return type == IdType.INT64
        ? RecordId.of(((BigIntVector) column).get(row))
        : RecordId.of(text(column, row));
  }

  /** Writes a key. */
  public static void writeId(FieldVector column, int row, RecordId id) {
    if (id instanceof RecordId.Int64 number) {
      ((BigIntVector) column).setSafe(row, number.value());
    } else {
      writeText(column, row, id.toString());
    }
  }

  /** The vector in a row, which is not null, of lists of any size and precision. */
  public static DenseVector readVector(FieldVector column, int row) {
    BaseListVector lists = (BaseListVector) column;
    int start = lists.getElementStartIndex(row);
    float[] components = new float[lists.getElementEndIndex(row) - start];
    BaseFixedWidthVector data = (BaseFixedWidthVector) column.getChildrenFromFields().get(0);
    int width = data.getTypeWidth();
    ByteBuffer bytes =
        data.getDataBuffer()
            .nioBuffer((long) start * width, components.length * width)
            .order(ByteOrder.LITTLE_ENDIAN);
    if (width == Float.BYTES) {
      bytes.asFloatBuffer().get(components);
    } else {
      HalfFloats.widen(bytes.asShortBuffer(), 0, components, 0, components.length);
    }
    return DenseVector.of(components);
  }

  /** Writes a vector of the column's dimension. */
  public static void writeVector(FieldVector column, int row, DenseVector vector) {
    FixedSizeListVector lists = (FixedSizeListVector) column;
    int start = lists.startNewValue(row);
    Float4Vector data = (Float4Vector) lists.getDataVector();
    for (int i = 0; i < vector.dimension(); i++) {
      data.setSafe(start + i, vector.component(i));
    }
  }

  /** The sparse vector in a row, which is not null. */
  public static SparseVector readSparse(FieldVector column, int row) {
    return SparseLists.of(column).read(row);
  }

  /** Writes a sparse vector. */
  public static void writeSparse(FieldVector column, int row, SparseVector vector) {
    SparseLists.of(column).write(row, vector);
  }

  /**
   * The attribute's value in a row, which is not null, in the class that the type names. A list
   * that takes no nulls is without them: writes with one are refused, but a column may be older
   * than that.
   */
  public static Object read(AttributeType type, FieldVector column, int row) {
    Object value = readUnchecked(type, column, row);
    return type instanceof ListType list && !list.nullableElements()
        ? ((List<?>) value).stream().filter(Objects::nonNull).toList()
        : value;
  }

  /** As {@link #read}, with the nulls that the type would refuse, for those who check. */
  public static Object readUnchecked(AttributeType type, FieldVector column, int row) {
    if (type instanceof ScalarType scalar) {
      return readScalar(scalar, column, row);
    }
    if (type instanceof LogicalType logical) {
      return readLogical(logical, column, row);
    }
    if (type instanceof AttributeType.Decimal) {
      return ((DecimalVector) column).getObject(row);
    }
    return type instanceof AttributeType.Text
        ? text(column, row)
        : NestedValues.read(type, column, row);
  }

  /** Writes an attribute's value, which is of its type. */
  public static void write(AttributeType type, FieldVector column, int row, Object value) {
    if (type instanceof ScalarType scalar) {
      writeScalar(scalar, column, row, value);
    } else if (type instanceof LogicalType logical) {
      writeLogical(logical, column, row, value);
    } else if (type instanceof AttributeType.Decimal decimal) {
      ((DecimalVector) column).setSafe(row, ((BigDecimal) value).setScale(decimal.scale()));
    } else if (type instanceof AttributeType.Text) {
      writeText(column, row, (String) value);
    } else {
      NestedValues.write(type, column, row, value);
    }
  }

  private static Object readLogical(LogicalType type, FieldVector column, int row) {
    return switch (type) {
      case INT8 -> ((TinyIntVector) column).get(row);
      case INT16 -> ((SmallIntVector) column).get(row);
      case TIMESTAMP_NTZ ->
          LocalDateTime.ofInstant(
              Timestamps.ofMicros(((TimeStampVector) column).get(row)), ZoneOffset.UTC);
      case TIME -> LocalTime.MIN.plus(((TimeMicroVector) column).get(row), ChronoUnit.MICROS);
      case UUID -> text(column, row);
      case VARIANT ->
          new Variant(
              bytes(part(column, ArrowSchemas.VARIANT_METADATA), row),
              bytes(part(column, ArrowSchemas.VARIANT_VALUE), row));
    };
  }

  private static void writeLogical(LogicalType type, FieldVector column, int row, Object value) {
    switch (type) {
      case INT8 -> ((TinyIntVector) column).setSafe(row, (byte) (Byte) value);
      case INT16 -> ((SmallIntVector) column).setSafe(row, (short) (Short) value);
      case TIMESTAMP_NTZ ->
          ((TimeStampVector) column)
              .setSafe(row, Timestamps.micros(((LocalDateTime) value).toInstant(ZoneOffset.UTC)));
      case TIME ->
          ((TimeMicroVector) column)
              .setSafe(row, ((LocalTime) value).getLong(ChronoField.MICRO_OF_DAY));
      case UUID -> writeText(column, row, (String) value);
      case VARIANT -> {
        Variant variant = (Variant) value;
        ((StructVector) column).setIndexDefined(row);
        writeBytes(part(column, ArrowSchemas.VARIANT_METADATA), row, variant.metadata());
        writeBytes(part(column, ArrowSchemas.VARIANT_VALUE), row, variant.value());
      }
    }
  }

  private static FieldVector part(FieldVector variants, String name) {
    return ((StructVector) variants).getChild(name);
  }

  private static Object readScalar(ScalarType type, FieldVector column, int row) {
    return switch (type) {
      case BOOLEAN -> ((BitVector) column).get(row) == 1;
      case INT32 -> ((IntVector) column).get(row);
      case INT64 -> ((BigIntVector) column).get(row);
      case FLOAT32 -> ((Float4Vector) column).get(row);
      case FLOAT64 -> ((Float8Vector) column).get(row);
      case STRING, JSON -> text(column, row);
      case DATE -> LocalDate.ofEpochDay(((DateDayVector) column).get(row));
      case TIMESTAMP -> Timestamps.ofMicros(((TimeStampMicroTZVector) column).get(row));
      case BINARY -> bytes(column, row);
    };
  }

  private static void writeScalar(ScalarType type, FieldVector column, int row, Object value) {
    switch (type) {
      case BOOLEAN -> ((BitVector) column).setSafe(row, (Boolean) value ? 1 : 0);
      case INT32 -> ((IntVector) column).setSafe(row, (Integer) value);
      case INT64 -> ((BigIntVector) column).setSafe(row, (Long) value);
      case FLOAT32 -> ((Float4Vector) column).setSafe(row, (Float) value);
      case FLOAT64 -> ((Float8Vector) column).setSafe(row, (Double) value);
      case STRING, JSON -> writeText(column, row, (String) value);
      case DATE ->
          ((DateDayVector) column).setSafe(row, Math.toIntExact(((LocalDate) value).toEpochDay()));
      case TIMESTAMP ->
          ((TimeStampMicroTZVector) column).setSafe(row, Timestamps.micros((Instant) value));
      case BINARY -> writeBytes(column, row, (ByteBuffer) value);
    }
  }

  private static ByteBuffer bytes(FieldVector column, int row) {
    return ByteBuffer.wrap(((VarBinaryVector) column).get(row)).asReadOnlyBuffer();
  }

  private static void writeBytes(FieldVector column, int row, ByteBuffer value) {
    // Arrow moves the position of the buffer that it reads, and records do not change.
    ByteBuffer bytes = value.duplicate();
    ((VarBinaryVector) column).setSafe(row, bytes, bytes.position(), bytes.remaining());
  }

  private static String text(FieldVector column, int row) {
    return new String(((VarCharVector) column).get(row), StandardCharsets.UTF_8);
  }

  private static void writeText(FieldVector column, int row, String text) {
    ((VarCharVector) column).setSafe(row, text.getBytes(StandardCharsets.UTF_8));
  }
}
