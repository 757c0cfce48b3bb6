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
    ArrowBuf validity = data.getValidityBuffer();
    for (int i = start; i < start + components.length; i++) {
      BitVectorHelper.setBit(validity, i);
    }
  }
}
