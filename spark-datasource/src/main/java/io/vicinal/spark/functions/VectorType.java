package io.vicinal.spark.functions;

import io.vicinal.spark.columns.MllibVectors;
import io.vicinal.spark.columns.SparkArrays;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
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
    if (SparkArrays.hasNull(array)) {
      return null;
    }
    return this == FLOATS ? array.toFloatArray() : SparkArrays.rounded(array);
  }
}
