package io.vicinal.spark.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.Spark41;
import io.vicinal.spark.interop.Spark42;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;
import org.apache.spark.sql.types.VarcharType;

/** The table of a collection in Spark's types. {@link StoredTypes} is the other direction. */
public final class SparkTypes {
  /** A vector of float32. */
  public static final ArrayType VECTOR = DataTypes.createArrayType(DataTypes.FloatType, true);

  private static final ArrayType DOUBLES = DataTypes.createArrayType(DataTypes.DoubleType, true);

  private SparkTypes() {}

  /** The columns of a collection in their declared order, with comments. */
  public static StructType table(CollectionSchema schema) {
    return DataTypes.createStructType(
        schema.columns().stream().map(column -> column(schema, column)).toList());
  }

  /**
   * The columns of a collection's changes: those of its table, of which a deletion may lack any,
   * then those of {@link ChangeColumns}.
   *
   * @param sequenceNumber what the column of that is called
   */
  public static StructType changes(
      CollectionSchema schema, StructType table, String sequenceNumber) {
    return table
        .asNullable()
        .add(SystemColumns.name(schema, ChangeColumns.TYPE), DataTypes.StringType, false)
        .add(SystemColumns.name(schema, sequenceNumber), DataTypes.LongType, false)
        .add(SystemColumns.name(schema, ChangeColumns.TIMESTAMP), DataTypes.TimestampType, false);
  }

  /** Columns as a table declares them. */
  public static Column[] columns(StructType columns) {
    return Arrays.stream(columns.fields())
        .map(column ->
            Column.create(
                column.name(),
                column.dataType(),
                column.nullable(),
                Conversions.toJava(column.getComment()).orElse(null),
                null))
        .toArray(Column[]::new);
  }

  /** The type of the ids. */
  public static DataType id(IdType type) {
    return type == IdType.INT64 ? DataTypes.LongType : DataTypes.StringType;
  }

  /** The type of an attribute's values. JSON and UUIDs are strings. */
  public static DataType attribute(AttributeType type) {
    if (type instanceof ScalarType scalar) {
      return scalar(scalar);
    }
    if (type instanceof LogicalType logical) {
      return logical(logical);
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return DataTypes.createDecimalType(decimal.precision(), decimal.scale());
    }
    if (type instanceof AttributeType.Text text) {
      return text(text);
    }
    if (type instanceof AttributeType.Array array) {
      // Stored lists of scalars may be older than the rule against null elements.
      return DataTypes.createArrayType(
          attribute(array.element()), array.nullableElements() || array instanceof ListType);
    }
    if (type instanceof AttributeType.Map map) {
      return DataTypes.createMapType(
          attribute(map.key()), attribute(map.value()), map.nullableValues());
    }
    return DataTypes.createStructType(
        ((AttributeType.Struct) type)
            .fields().stream()
                .map(each ->
                    field(each.name(), attribute(each.type()), each.nullable(), each.comment()))
                .toList());
  }

  private static StructField column(CollectionSchema schema, TableColumn column) {
    Optional<String> comment = Optional.ofNullable(schema.layout().comments().get(column.name()));
    return field(column.name(), type(schema, column), column.nullable(), comment);
  }

  private static DataType type(CollectionSchema schema, TableColumn column) {
    if (column instanceof SparseField) {
      return SparseVectors.TYPE;
    }
    Optional<UserDefinedType<?>> mllib = MllibVectors.declared(schema, column.name());
    if (column instanceof Attribute attribute) {
      DataType plain = attribute(attribute.type());
      return mllib.isPresent() && mllib.get().sqlType().sameType(plain) ? mllib.get() : plain;
    }
    if (mllib.isPresent()) {
      return mllib.get();
    }
    return ((VectorField) column).elementType() == ElementType.FLOAT64 ? DOUBLES : VECTOR;
  }

  private static StructField field(
      String name, DataType type, boolean nullable, Optional<String> comment) {
    StructField field = DataTypes.createStructField(name, type, nullable);
    return comment.map(field::withComment).orElse(field);
  }

  private static DataType scalar(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> DataTypes.BooleanType;
      case INT32 -> DataTypes.IntegerType;
      case INT64 -> DataTypes.LongType;
      case FLOAT32 -> DataTypes.FloatType;
      case FLOAT64 -> DataTypes.DoubleType;
      case STRING, JSON -> DataTypes.StringType;
      case DATE -> DataTypes.DateType;
      case TIMESTAMP -> DataTypes.TimestampType;
      case BINARY -> DataTypes.BinaryType;
    };
  }

  private static DataType logical(LogicalType type) {
    return switch (type) {
      case INT8 -> DataTypes.ByteType;
      case INT16 -> DataTypes.ShortType;
      case TIMESTAMP_NTZ -> DataTypes.TimestampNTZType;
      case TIME -> Spark41.timeType();
      case UUID -> DataTypes.StringType;
      case VARIANT -> Spark40.variantType();
    };
  }

  private static DataType text(AttributeType.Text type) {
    Optional<String> collation = type.collation();
    int length = type.length();
    return switch (type.kind()) {
      case STRING -> Spark40.collatedString(collation.orElseThrow());
      case CHAR -> collated(CharType.apply(length), collation);
      case VARCHAR -> collated(VarcharType.apply(length), collation);
    };
  }

  private static DataType collated(DataType type, Optional<String> collation) {
    return collation.map(name -> Spark42.collated(type, name)).orElse(type);
  }
}
