package io.vicinal.spark.columns;

import java.nio.ByteOrder;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BitVectorHelper;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.complex.FixedSizeListVector;

/** Writes vectors into a column of a batch. */
public final class VectorWriter {
  private VectorWriter() {}

  /** Sets the vector at a position of a column; positions come in ascending order. */
  public static void set(FixedSizeListVector lists, int position, float[] components) {
    int start = lists.startNewValue(position);
    Float4Vector data = (Float4Vector) lists.getDataVector();
    while (data.getValueCapacity() < start + components.length) {
      data.reAlloc();
    }
    data.getDataBuffer()
        .nioBuffer((long) start * Float.BYTES, components.length * Float.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .put(components);
    setValid(data.getValidityBuffer(), start, start + components.length);
  }

  /** Sets whole bytes at once: bit by bit, this would cost more than the copy of the components. */
  private static void setValid(ArrowBuf validity, int start, int end) {
    int bit = start;
    for (; bit < end && bit % Byte.SIZE != 0; bit++) {
      BitVectorHelper.setBit(validity, bit);
    }
    for (; bit + Long.SIZE <= end; bit += Long.SIZE) {
      validity.setLong(bit / Byte.SIZE, -1L);
    }
    for (; bit + Byte.SIZE <= end; bit += Byte.SIZE) {
      validity.setByte(bit / Byte.SIZE, 0xFF);
    }
    for (; bit < end; bit++) {
      BitVectorHelper.setBit(validity, bit);
    }
  }
}
