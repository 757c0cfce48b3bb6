package io.vicinal.spark.columns;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ElementType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.Spark41;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;
import org.apache.spark.sql.types.VarcharType;

/** What a collection stores Spark's types as. {@link SparkTypes} is the other direction. */
public final class StoredTypes {
  /** Those that {@link #attribute} knows, for messages. */
  public static final String SUPPORTED =
      "BOOLEAN, an integer type, FLOAT, DOUBLE, DECIMAL, a string type, BINARY, DATE, TIME,"
          + " TIMESTAMP, TIMESTAMP_NTZ, VARIANT, or an ARRAY, MAP or STRUCT of these";

  private static final Map<DataType, AttributeType> SIMPLE =
      Stream.<AttributeType>concat(Stream.of(ScalarType.values()), Stream.of(LogicalType.values()))
          .filter(type -> type != ScalarType.JSON && type != LogicalType.UUID)
          .filter(type -> type != LogicalType.TIME)
          .collect(Collectors.toUnmodifiableMap(SparkTypes::attribute, type -> type));

  private StoredTypes() {}

  /** The type of the components, if a column of this type can be a vector field. */
  public static Optional<ElementType> vectorElements(DataType type) {
    DataType element = type instanceof ArrayType array ? array.elementType() : DataTypes.NullType;
    if (element.equals(DataTypes.FloatType)) {
      return Optional.of(ElementType.FLOAT32);
    }
    return element.equals(DataTypes.DoubleType) || MllibVectors.isVector(type)
        ? Optional.of(ElementType.FLOAT64)
        : Optional.empty();
  }

  /** Whether a column takes the values of a type as they are, or widened. */
  public static boolean takes(DataType column, DataType given) {
    return (vectorElements(column).isPresent() && vectorElements(given).isPresent())
        || given.sameType(column)
        || Cast.canUpCast(given, column.asNullable());
  }

  /** The attribute type that a column becomes, if there is one. MLlib's vectors become structs. */
  public static Optional<AttributeType> attribute(DataType type) {
    if (isText(type)) {
      return Optional.of(text(type));
    }
    if (type instanceof DecimalType decimal && decimal.scale() >= 0) {
      return Optional.of(new AttributeType.Decimal(decimal.precision(), decimal.scale()));
    }
    if (Spark41.isTime(type)) {
      return Optional.of(LogicalType.TIME);
    }
    if (type instanceof ArrayType array) {
      return attribute(array.elementType())
          .map(element -> AttributeType.Array.of(element, array.containsNull()));
    }
    if (type instanceof MapType map) {
      Optional<AttributeType> values = attribute(map.valueType());
      return attribute(map.keyType())
          .flatMap(key ->
              values.map(value -> new AttributeType.Map(key, value, map.valueContainsNull())));
    }
    if (type instanceof StructType struct) {
      return struct(struct);
    }
    return type instanceof UserDefinedType<?> defined && MllibVectors.isVector(type)
        ? attribute(defined.sqlType())
        : Optional.ofNullable(SIMPLE.get(type));
  }

  /** Whether this release of Spark lacks a type or a part of it, and shows another in its place. */
  public static boolean hasStandIn(AttributeType type) {
    if (type instanceof AttributeType.Array array) {
      return hasStandIn(array.element());
    }
    if (type instanceof AttributeType.Map map) {
      return hasStandIn(map.key()) || hasStandIn(map.value());
    }
    if (type instanceof AttributeType.Struct struct) {
      return struct.fields().stream().anyMatch(field -> hasStandIn(field.type()));
    }
    return type != ScalarType.JSON
        && type != LogicalType.UUID
        && !attribute(SparkTypes.attribute(type)).equals(Optional.of(type));
  }

  /** Whether a type is STRING, CHAR or VARCHAR, which in Spark 3.5 have no common class. */
  public static boolean isText(DataType type) {
    return type instanceof CharType || type instanceof VarcharType || type instanceof StringType;
  }

  private static AttributeType text(DataType type) {
    Optional<String> collation = Spark40.collation(type);
    if (type instanceof CharType fixed) {
      return new AttributeType.Text(AttributeType.Text.Kind.CHAR, fixed.length(), collation);
    }
    if (type instanceof VarcharType limited) {
      return new AttributeType.Text(AttributeType.Text.Kind.VARCHAR, limited.length(), collation);
    }
    return collation.isEmpty() ? ScalarType.STRING : AttributeType.Text.collated(collation.get());
  }

  private static Optional<AttributeType> struct(StructType type) {
    List<AttributeType.Struct.Field> fields = new ArrayList<>();
    for (StructField field : type.fields()) {
      Optional<AttributeType> stored = attribute(field.dataType());
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      Optional<String> comment = Conversions.toJava(field.getComment());
      fields.add(
          new AttributeType.Struct.Field(field.name(), stored.get(), field.nullable(), comment));
    }
    return Optional.of(new AttributeType.Struct(fields));
  }
}
