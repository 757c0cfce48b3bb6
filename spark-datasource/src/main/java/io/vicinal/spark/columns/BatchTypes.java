package io.vicinal.spark.columns;

import io.vicinal.spark.interop.Spark41;
import java.util.Arrays;
import java.util.Map;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.SmallIntVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampMicroTZVector;
import org.apache.arrow.vector.TimeStampMicroVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.ValueVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a column of a batch has the type that a query was planned with. It may have another
 * if the collection was replaced since, or follows a directory.
 */
final class BatchTypes {

  private static final Map<DataType, Class<? extends ValueVector>> SCALARS =
      Map.ofEntries(
          Map.entry(DataTypes.BooleanType, BitVector.class),
          Map.entry(DataTypes.ByteType, TinyIntVector.class),
          Map.entry(DataTypes.ShortType, SmallIntVector.class),
          Map.entry(DataTypes.IntegerType, IntVector.class),
          Map.entry(DataTypes.LongType, BigIntVector.class),
          Map.entry(DataTypes.FloatType, Float4Vector.class),
          Map.entry(DataTypes.DoubleType, Float8Vector.class),
          Map.entry(DataTypes.DateType, DateDayVector.class),
          Map.entry(DataTypes.TimestampType, TimeStampMicroTZVector.class),
          Map.entry(DataTypes.TimestampNTZType, TimeStampMicroVector.class),
          Map.entry(DataTypes.BinaryType, VarBinaryVector.class));

  private BatchTypes() {}

  /** Whether {@link ColumnVectors#of} shows every value as it is. */
  static boolean match(DataType type, @Nullable ValueVector vector) {
    if (vector instanceof FixedSizeListVector) {
      return type instanceof UserDefinedType<?>
          || (type instanceof ArrayType array && isFloat(array.elementType()));
    }
    if (type instanceof UserDefinedType<?> defined) {
      return match(defined.sqlType(), vector);
    }
    if (type instanceof ArrayType array) {
      return vector instanceof ListVector lists
          && match(array.elementType(), lists.getDataVector());
    }
    if (type instanceof MapType map) {
      return vector instanceof ListVector lists
          && lists.getDataVector() instanceof StructVector entries
          && match(map.keyType(), entries.getChild(MapVector.KEY_NAME))
          && match(map.valueType(), entries.getChild(MapVector.VALUE_NAME));
    }
    if (type instanceof StructType struct) {
      return vector instanceof StructVector structs
          && Arrays.stream(struct.fields())
              .allMatch(field -> match(field.dataType(), structs.getChild(field.name())));
    }
    if (type instanceof DecimalType decimal) {
      return vector instanceof DecimalVector decimals
          && decimals.getScale() <= decimal.scale()
          && decimals.getPrecision() - decimals.getScale() <= decimal.precision() - decimal.scale();
    }
    if (vector instanceof TimeMicroVector) {
      // A release of Spark without the type TIME shows such a column as bigint. It therefore
      // cannot notice that an int64 column has become a time.
      return Spark41.isTime(type) || type.equals(Spark41.timeType());
    }
    return SCALARS.getOrDefault(type, ofOther(type)).isInstance(vector);
  }

  /** By its name, since not all releases of Spark have the type variant. The rest are texts. */
  private static Class<? extends ValueVector> ofOther(DataType type) {
    return type.typeName().equals("variant") ? StructVector.class : VarCharVector.class;
  }

  private static boolean isFloat(DataType type) {
    return type.equals(DataTypes.FloatType) || type.equals(DataTypes.DoubleType);
  }
}
