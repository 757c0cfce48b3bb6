package io.vicinal.spark.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SparseVector;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.UserDefinedType;
import org.apache.spark.util.Utils;

/**
 * The vectors of MLlib, without a dependency on it. A value is a struct of kind, size, indices and
 * values; a dense one has no size and no indices.
 *
 * <p>A collection remembers that a column had such a type by the table property {@code
 * spark.udt.COLUMN}, which holds the name of its class.
 */
public final class MllibVectors {
  /** The name of the property, without that of the column. */
  public static final String PROPERTY = "spark.udt.";

  static final byte DENSE = 1;

  private static final int KIND = 0;
  private static final int SIZE = 1;
  private static final int INDICES = 2;
  private static final int VALUES = 3;
  private static final int FIELDS = 4;

  private static final Set<String> CLASSES =
      Set.of("org.apache.spark.ml.linalg.VectorUDT", "org.apache.spark.mllib.linalg.VectorUDT");

  private MllibVectors() {}

  /** Whether a type is one of MLlib's two. */
  public static boolean isVector(DataType type) {
    return CLASSES.contains(type.getClass().getName());
  }

  /** The type that a column was created with, if it is MLlib's and this JVM has MLlib. */
  static Optional<UserDefinedType<?>> declared(CollectionSchema schema, String column) {
    return Optional.ofNullable(schema.layout().properties().get(PROPERTY + column))
        .filter(CLASSES::contains)
        .filter(Utils::classIsLoadable)
        .map(MllibVectors::create);
  }

  private static UserDefinedType<?> create(String name) {
    try {
      return (UserDefinedType<?>)
          Utils.classForName(name, true, false).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + name + "; expected Spark's MLlib", e);
    }
  }

  /** The dimension of a vector, which is not null. */
  public static int dimension(SpecializedGetters source, int ordinal) {
    return dimension(source.getStruct(ordinal, FIELDS));
  }

  /** The dimension of a vector. */
  public static int dimension(InternalRow vector) {
    return vector.getByte(KIND) == DENSE
        ? vector.getArray(VALUES).numElements()
        : vector.getInt(SIZE);
  }

  /** All components of a vector, which is not null, rounded to float32. */
  public static float[] components(SpecializedGetters source, int ordinal) {
    return components(source.getStruct(ordinal, FIELDS));
  }

  /** All components of a vector, rounded to float32. */
  public static float[] components(InternalRow vector) {
    ArrayData values = vector.getArray(VALUES);
    ArrayData indices = vector.getByte(KIND) == DENSE ? null : vector.getArray(INDICES);
    float[] components = new float[dimension(vector)];
    for (int i = 0; i < values.numElements(); i++) {
      components[indices == null ? i : indices.getInt(i)] = (float) values.getDouble(i);
    }
    return components;
  }

  /** The components that a sparse vector keeps, or those of a dense one that are not zero. */
  static SparseVector sparse(SpecializedGetters source, int ordinal) {
    InternalRow vector = source.getStruct(ordinal, FIELDS);
    double[] given = vector.getArray(VALUES).toDoubleArray();
    boolean isDense = vector.getByte(KIND) == DENSE;
    int[] kept = IntStream.range(0, given.length).filter(i -> !isDense || given[i] != 0).toArray();
    float[] values = new float[kept.length];
    for (int i = 0; i < kept.length; i++) {
      values[i] = (float) given[kept[i]];
    }
    return SparseVector.of(isDense ? kept : vector.getArray(INDICES).toIntArray(), values);
  }
}
