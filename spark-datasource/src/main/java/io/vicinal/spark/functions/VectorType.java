package io.vicinal.spark.functions;

import io.vicinal.spark.columns.MllibVectors;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.unsafe.bitset.BitSetMethods;
import org.jspecify.annotations.Nullable;

/** The types that Spark has vectors in. Distances are computed in float32 from each. */
public enum VectorType {
  FLOATS,
  DOUBLES,
  /** Dense or sparse, of {@code spark.ml} or {@code spark.mllib}, which need not be loaded. */
  MLLIB;

  /** For messages. */
  public static final String NAMES = "ARRAY<FLOAT>, ARRAY<DOUBLE> or MLlib's vector";

  /** What a type is, if it is that of vectors. */
  public static Optional<VectorType> of(DataType type) {
    if (type instanceof ArrayType array && array.elementType() instanceof FloatType) {
      return Optional.of(FLOATS);
    }
    if (type instanceof ArrayType array && array.elementType() instanceof DoubleType) {
      return Optional.of(DOUBLES);
    }
    return MllibVectors.isVector(type) ? Optional.of(MLLIB) : Optional.empty();
  }

  /** The number of components of a value, as Spark's rows hold it. */
  public int dimension(Object vector) {
    return this == MLLIB
        ? MllibVectors.dimension((InternalRow) vector)
        : ((ArrayData) vector).numElements();
  }

  /** A copy of the components of a value; null if one of them is. */
  float @Nullable [] read(Object vector) {
    if (this == MLLIB) {
      return MllibVectors.components((InternalRow) vector);
    }
    ArrayData array = (ArrayData) vector;
    if (hasNull(array)) {
      return null;
    }
    return this == FLOATS ? array.toFloatArray() : rounded(array);
  }

  private static boolean hasNull(ArrayData array) {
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

  private static float[] rounded(ArrayData doubles) {
    float[] floats = new float[doubles.numElements()];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (float) doubles.getDouble(i);
    }
    return floats;
  }
}
