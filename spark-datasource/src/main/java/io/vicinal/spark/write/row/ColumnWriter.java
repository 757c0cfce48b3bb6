package io.vicinal.spark.write.row;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ListType;
import io.vicinal.api.ScalarType;
import io.vicinal.spark.interop.Spark40;
import java.util.Optional;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampMicroTZVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;

/** Copies scalars and lists of scalars from Spark's rows into a batch, with no object between. */
@FunctionalInterface
interface ColumnWriter {
  /**
   * Writes the value at {@code ordinal} of the source to {@code position}; positions come in
   * ascending order.
   *
   * @return the bytes written
   */
  int write(SpecializedGetters source, int ordinal, int position);

  /** Whether a value, which is not null, has a writer and holds nothing that needs a check. */
  static boolean canCopy(AttributeType type, SpecializedGetters source, int ordinal) {
    if (type instanceof ListType list) {
      ArrayData elements = source.getArray(ordinal);
      for (int i = 0; i < elements.numElements(); i++) {
        if (elements.isNullAt(i) || !canCopy(list.element(), elements, i)) {
          return false;
        }
      }
      return true;
    }
    return (type == ScalarType.STRING || type == ScalarType.JSON)
        ? Spark40.isValid(source.getUTF8String(ordinal))
        : type instanceof ScalarType;
  }

  /** The writer of an attribute's values, if its type has one. */
  static Optional<ColumnWriter> of(AttributeType type, FieldVector column) {
    if (type instanceof ListType list) {
      return Optional.of(ofList(list, (ListVector) column));
    }
    return type instanceof ScalarType scalar
        ? Optional.of(ofScalar(scalar, column))
        : Optional.empty();
  }

  private static ColumnWriter ofScalar(ScalarType type, FieldVector column) {
    return switch (type) {
      case BOOLEAN ->
          (source, ordinal, position) -> {
            ((BitVector) column).setSafe(position, source.getBoolean(ordinal) ? 1 : 0);
            return 1;
          };
      case INT32 ->
          (source, ordinal, position) -> {
            ((IntVector) column).setSafe(position, source.getInt(ordinal));
            return Integer.BYTES;
          };
      case INT64 ->
          (source, ordinal, position) -> {
            ((BigIntVector) column).setSafe(position, source.getLong(ordinal));
            return Long.BYTES;
          };
      case FLOAT32 ->
          (source, ordinal, position) -> {
            ((Float4Vector) column).setSafe(position, source.getFloat(ordinal));
            return Float.BYTES;
          };
      case FLOAT64 ->
          (source, ordinal, position) -> {
            ((Float8Vector) column).setSafe(position, source.getDouble(ordinal));
            return Double.BYTES;
          };
      case DATE ->
          (source, ordinal, position) -> {
            ((DateDayVector) column).setSafe(position, source.getInt(ordinal));
            return Integer.BYTES;
          };
      case TIMESTAMP ->
          (source, ordinal, position) -> {
            ((TimeStampMicroTZVector) column).setSafe(position, source.getLong(ordinal));
            return Long.BYTES;
          };
      case STRING, JSON ->
          (source, ordinal, position) -> {
            byte[] text = source.getUTF8String(ordinal).getBytes();
            ((VarCharVector) column).setSafe(position, text);
            return text.length;
          };
      case BINARY ->
          (source, ordinal, position) -> {
            byte[] binary = source.getBinary(ordinal);
            ((VarBinaryVector) column).setSafe(position, binary);
            return binary.length;
          };
    };
  }

  private static ColumnWriter ofList(ListType type, ListVector column) {
    ColumnWriter elements = ofScalar(type.element(), column.getDataVector());
    return (source, ordinal, position) -> {
      ArrayData array = source.getArray(ordinal);
      int count = array.numElements();
      int bytes = Integer.BYTES;
      int start = column.startNewValue(position);
      for (int i = 0; i < count; i++) {
        bytes += elements.write(array, i, start + i);
      }
      column.endValue(position, count);
      return bytes;
    };
  }
}
