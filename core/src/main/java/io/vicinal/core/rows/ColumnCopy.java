package io.vicinal.core.rows;

import io.vicinal.arrow.AbsentVectors;
import io.vicinal.arrow.HalfFloats;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BitVectorHelper;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.BaseListVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;

/**
 * Copies runs of values between Arrow vectors of the same type, or between the layouts and
 * precisions of a {@link VectorColumn}. Every row enters a segment through here, so this is where
 * vectors are rounded to float16.
 *
 * <p>Arrow's own row copies of nested types go through readers and writers, element by element;
 * here the components of vectors are copied as blocks.
 */
final class ColumnCopy {
  private ColumnCopy() {}

  /**
   * Copies {@code count} values from {@code from} on to the end of a target that holds {@code at}
   * values. The target grows as needed; the caller sets its value count.
   */
  static void append(FieldVector source, int from, int count, FieldVector target, int at) {
    if (source instanceof AbsentVectors || target instanceof AbsentVectors) {
      // Nothing is copied: the target's value count makes its nulls.
      if (source.getClass() != target.getClass()) {
        throw new IllegalStateException(
            "only one of two columns '" + source.getName() + "' has vectors");
      }
    } else if (source instanceof FixedSizeListVector list
        && target instanceof FixedSizeListVector copy) {
      appendFixedSizeLists(list, from, count, copy, at);
    } else if (VectorColumn.holdsVectors(source)) {
      appendVectors(source, from, count, target, at);
    } else if (source instanceof ListVector list) {
      appendLists(list, from, count, (ListVector) target, at);
    } else if (source instanceof StructVector struct) {
      appendStructs(struct, from, count, (StructVector) target, at);
    } else {
      for (int i = 0; i < count; i++) {
        target.copyFromSafe(from + i, at + i, source);
      }
    }
  }

  private static void appendFixedSizeLists(
      FixedSizeListVector source, int from, int count, FixedSizeListVector target, int at) {
    reserve(target, at + count);
    for (int i = 0; i < count; i++) {
      if (source.isNull(from + i)) {
        target.setNull(at + i);
      } else {
        target.setNotNull(at + i);
      }
    }
    int width = source.getListSize();
    copyComponents(source, from * width, count * width, target, at * width);
  }

  /** Vector by vector, where one of the columns has no room for nulls. */
  private static void appendVectors(
      FieldVector source, int from, int count, FieldVector target, int at) {
    BaseListVector lists = (BaseListVector) source;
    if (target instanceof FixedSizeListVector fixed) {
      reserve(target, at + count);
      // Components are declared not null, also the zeros that fill the place of a null.
      long width = fixed.getListSize();
      setBits(fixed.getDataVector().getValidityBuffer(), at * width, count * width);
    }
    for (int i = 0; i < count; i++) {
      if (source.isNull(from + i)) {
        target.setNull(at + i);
      } else {
        int start = lists.getElementStartIndex(from + i);
        int dimension = lists.getElementEndIndex(from + i) - start;
        copyComponents(source, start, dimension, target, addVector(target, at + i, dimension));
      }
    }
  }

  /** Makes a row not null, and says where its components go. */
  private static int addVector(FieldVector target, int row, int dimension) {
    if (!(target instanceof ListVector lists)) {
      return ((FixedSizeListVector) target).startNewValue(row);
    }
    int start = lists.startNewValue(row);
    lists.endValue(row, dimension);
    reserve(lists.getDataVector(), start + dimension);
    return start;
  }

  private static void reserve(FieldVector column, int values) {
    while (column.getValueCapacity() < values) {
      column.reAlloc();
    }
  }

  private static void copyComponents(
      FieldVector source, int from, int count, FieldVector target, int at) {
    FieldVector copies = VectorColumn.components(target);
    long width = VectorColumn.width(source);
    if (width == VectorColumn.width(target)) {
      ArrowBuf values = VectorColumn.components(source).getDataBuffer();
      copies.getDataBuffer().setBytes(at * width, values, from * width, count * width);
    } else if (width == Float.BYTES) {
      HalfFloats.narrow(
          VectorColumn.bytes(source, from, count).asFloatBuffer(),
          VectorColumn.bytes(target, at, count).asShortBuffer());
    } else {
      HalfFloats.widen(
          VectorColumn.bytes(source, from, count).asShortBuffer(),
          VectorColumn.bytes(target, at, count).asFloatBuffer());
    }
    setBits(copies.getValidityBuffer(), at, count);
  }

  private static void appendLists(
      ListVector source, int from, int count, ListVector target, int at) {
    for (int i = 0; i < count; i++) {
      if (source.isNull(from + i)) {
        target.setNull(at + i);
      } else {
        int start = source.getElementStartIndex(from + i);
        int length = source.getElementEndIndex(from + i) - start;
        int copy = target.startNewValue(at + i);
        append(source.getDataVector(), start, length, target.getDataVector(), copy);
        target.endValue(at + i, length);
      }
    }
  }

  private static void appendStructs(
      StructVector source, int from, int count, StructVector target, int at) {
    for (int i = 0; i < count; i++) {
      if (source.isNull(from + i)) {
        target.setNull(at + i);
      } else {
        target.setIndexDefined(at + i);
      }
    }
    for (FieldVector child : source.getChildrenFromFields()) {
      append(child, from, count, target.getChild(child.getName()), at);
    }
  }

  private static void setBits(ArrowBuf validity, long from, long count) {
    long bit = from;
    long end = from + count;
    for (; bit < end && (bit & 7) != 0; bit++) {
      BitVectorHelper.setBit(validity, bit);
    }
    for (; bit + 8 <= end; bit += 8) {
      validity.setByte(bit >>> 3, 0xff);
    }
    for (; bit < end; bit++) {
      BitVectorHelper.setBit(validity, bit);
    }
  }
}
