package io.vicinal.arrow;

import io.vicinal.api.internal.error.Invalid;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.arrow.memory.util.Float16;
import org.apache.arrow.vector.BitVectorHelper;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/** Copies lists of any numbers to a column of vectors, rounding them to float32. */
final class VectorConversion implements ColumnConversion.RowCopier {
  private final FieldVector source;
  private final ForeignValues values;
  private final FixedSizeListVector target;
  private final float[] components;

  /** The elements of the source if they are plain floats, which are read a row at a time. */
  private final @Nullable FieldVector floats;

  private final boolean nullElements;

  /** A conversion to a column that has room for all rows. */
  VectorConversion(FieldVector source, ForeignValues values, FixedSizeListVector target) {
    this.source = source;
    this.values = values;
    this.target = target;
    this.components = new float[target.getListSize()];
    Field field = source.getField();
    this.floats =
        TableInference.isFloatArray(field) && !TensorLayout.isPermuted(field)
            ? Range.elements(source)
            : null;
    this.nullElements = floats != null && floats.getNullCount() > 0;
  }

  @Override
  public void copy(int row) {
    if (floats == null ? !readValue(row) : !readFloats(floats, row)) {
      return;
    }
    long first = (long) row * components.length;
    FieldVector copies = target.getDataVector();
    buffer(copies, first, Float.BYTES).asFloatBuffer().put(components);
    markPresent(copies, first);
    target.setNotNull(row);
  }

  private boolean readFloats(FieldVector elements, int row) {
    if (source.isNull(row)) {
      return false;
    }
    Range range = Range.ofList(source, elements, row);
    checkDimension(range.length());
    for (int i = 0; nullElements && i < components.length; i++) {
      if (elements.isNull((int) range.start() + i)) {
        throw Invalid.vector("component " + i + " is null; expected a number");
      }
    }
    if (elements instanceof Float4Vector) {
      buffer(elements, range.start(), Float.BYTES).asFloatBuffer().get(components);
    } else if (elements instanceof Float8Vector) {
      ByteBuffer doubles = buffer(elements, range.start(), Double.BYTES);
      for (int i = 0; i < components.length; i++) {
        round(i, doubles.getDouble(i * Double.BYTES));
      }
    } else {
      ByteBuffer halves = buffer(elements, range.start(), Float2Vector.TYPE_WIDTH);
      for (int i = 0; i < components.length; i++) {
        components[i] = Float16.toFloat(halves.getShort());
      }
    }
    return true;
  }

  private boolean readValue(int row) {
    Object value = values.read(source, row);
    if (value == null) {
      return false;
    }
    if (!(ValueConversion.parsed(value) instanceof List<?> list)) {
      throw ValueConversion.refusal(value, "a list of " + components.length + " numbers");
    }
    checkDimension(list.size());
    for (int i = 0; i < components.length; i++) {
      if (!(list.get(i) instanceof Number number)) {
        throw Invalid.vector(
            "component " + i + " is " + ValueConversion.show(list.get(i)) + "; expected a number");
      }
      round(i, number.doubleValue());
    }
    return true;
  }

  private void round(int component, double number) {
    components[component] = (float) number;
    if (Float.isInfinite(components[component]) && Double.isFinite(number)) {
      throw Invalid.vector(
          ("component %s is %s, which is outside of float32; expected"
                  + " a number from -3.4e38 to 3.4e38")
              .formatted(component, number));
    }
  }

  private void checkDimension(int found) {
    if (found != components.length) {
      throw Invalid.vector("dimension " + found + "; expected " + components.length);
    }
  }

  private ByteBuffer buffer(FieldVector elements, long first, int width) {
    return elements
        .getDataBuffer()
        .nioBuffer(first * width, components.length * width)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  private void markPresent(FieldVector copies, long first) {
    long end = first + components.length;
    long bit = first;
    while (bit < end) {
      long bytes = bit % Byte.SIZE == 0 ? (end - bit) / Byte.SIZE : 0;
      if (bytes > 0) {
        copies.getValidityBuffer().setOne(bit / Byte.SIZE, bytes);
        bit += bytes * Byte.SIZE;
      } else {
        BitVectorHelper.setBit(copies.getValidityBuffer(), bit++);
      }
    }
  }
}
