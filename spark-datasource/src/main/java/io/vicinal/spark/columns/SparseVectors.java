package io.vicinal.spark.columns;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructType;

/** Spark's types of sparse vectors, and their values. */
public final class SparseVectors {
  /** The type of a sparse field's column, which is that of Arrow's batches. */
  public static final StructType TYPE =
      new StructType()
          .add(ArrowSchemas.INDICES, DataTypes.createArrayType(DataTypes.IntegerType))
          .add(ArrowSchemas.VALUES, DataTypes.createArrayType(DataTypes.FloatType));

  /** Those that {@link #fits} takes, for messages. */
  public static final String NAMES =
      "STRUCT<indices: ARRAY<INT>, values: ARRAY<FLOAT>> or MLlib's vectors";

  private static final Set<DataType> INDEX_TYPES =
      Set.of(
          DataTypes.ByteType,
          DataTypes.ShortType,
          DataTypes.IntegerType,
          DataTypes.LongType,
          DataTypes.NullType);

  private SparseVectors() {}

  /** Whether a type is MLlib's, or has the two arrays in any order and any types of numbers. */
  public static boolean fits(DataType type) {
    if (!(type instanceof StructType struct)) {
      return MllibVectors.isVector(type);
    }
    return struct.length() == TYPE.length()
        && elements(struct, ArrowSchemas.INDICES).filter(INDEX_TYPES::contains).isPresent()
        && elements(struct, ArrowSchemas.VALUES)
            .filter(each -> each instanceof NumericType || each instanceof NullType)
            .isPresent();
  }

  private static Optional<DataType> elements(StructType struct, String name) {
    return ColumnNames.find(struct, name)
        .map(field -> field.dataType() instanceof ArrayType array ? array.elementType() : null);
  }

  /**
   * The vector in a column whose type {@link #fits}, with its values rounded to float32.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} if the value, which is not null, is
   *     no such vector
   */
  public static SparseVector read(DataType type, InternalRow row, int ordinal) {
    if (!(type instanceof StructType struct)) {
      return MllibVectors.sparse(row, ordinal);
    }
    InternalRow vector = row.getStruct(ordinal, struct.length());
    Number[] given = numbers(struct, vector, ArrowSchemas.INDICES);
    int[] indices = new int[given.length];
    for (int i = 0; i < given.length; i++) {
      indices[i] = given[i].intValue();
      if (indices[i] != given[i].longValue()) {
        throw refused("index " + given[i] + "; expected 0.." + SparseVector.MAX_INDEX);
      }
    }
    Number[] weights = numbers(struct, vector, ArrowSchemas.VALUES);
    float[] values = new float[weights.length];
    for (int i = 0; i < weights.length; i++) {
      values[i] = weights[i].floatValue();
    }
    return SparseVector.of(indices, values);
  }

  private static Number[] numbers(StructType type, InternalRow vector, String name) {
    int ordinal = type.fields()[0].name().equalsIgnoreCase(name) ? 0 : 1;
    if (vector.isNullAt(ordinal)) {
      throw refused("null " + name + "; expected two arrays, or null for the whole vector");
    }
    ArrayData array = vector.getArray(ordinal);
    Object[] elements =
        array.toObjectArray(((ArrayType) type.fields()[ordinal].dataType()).elementType());
    Number[] numbers = new Number[elements.length];
    for (int i = 0; i < numbers.length; i++) {
      if (elements[i] == null) {
        throw refused("a null among its " + name + "; expected numbers");
      }
      numbers[i] =
          elements[i] instanceof Decimal decimal
              ? decimal.toJavaBigDecimal()
              : (Number) elements[i];
    }
    return numbers;
  }

  private static VicinalException refused(String what) {
    return new VicinalException(ErrorCode.INVALID_VECTOR, "a sparse vector with " + what);
  }
}
