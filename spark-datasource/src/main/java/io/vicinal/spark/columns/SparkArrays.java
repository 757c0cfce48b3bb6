package io.vicinal.spark.columns;

import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.bitset.BitSetMethods;

/** Reads the arrays in which Spark's rows hold vectors. */
public final class SparkArrays {
  private SparkArrays() {}

  /** Whether any element is null. */
  public static boolean hasNull(ArrayData array) {
    if (array instanceof UnsafeArrayData binary) {
      // Its length is followed by a bit for each element.
      long words = (array.numElements() + Long.SIZE - 1L) / Long.SIZE;
      return BitSetMethods.anySet(
          binary.getBaseObject(), binary.getBaseOffset() + Long.BYTES, words);
    }
    for (int i = 0; i < array.numElements(); i++) {
      if (array.isNullAt(i)) {
        return true;
      }
    }
    return false;
  }

  /** Rounds an array of doubles to floats. */
  public static float[] rounded(ArrayData doubles) {
    float[] floats = new float[doubles.numElements()];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (float) doubles.getDouble(i);
    }
    return floats;
  }
}
