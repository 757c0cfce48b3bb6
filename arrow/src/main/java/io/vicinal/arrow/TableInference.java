package io.vicinal.arrow;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * The columns of a collection that holds somebody else's Arrow table without loss.
 *
 * <p>A dictionary-encoded field has the type of its values, as in an IPC message. Unsigned integers
 * are widened, uint64 to {@code decimal(20,0)}. A column of type null becomes a string.
 */
public final class TableInference {
  private static final int UINT64_DIGITS = 20;

  private TableInference() {}

  /** Whether a column holds lists or tensors of floats. */
  public static boolean isFloatArray(Field field) {
    return ArrowTypes.isList(field) && element(field).getType() instanceof ArrowType.FloatingPoint;
  }

  /**
   * The type of an attribute that holds the values of a column.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is none
   */
  public static AttributeType type(Field field) {
    String declared = field.getMetadata().get(ArrowSchemas.TYPE);
    if (declared != null) {
      return TypeText.parse(declared);
    }
    ArrowType type = ArrowTypes.storage(field);
    return switch (type.getTypeID()) {
      case Bool -> ScalarType.BOOLEAN;
      case Int -> integer((ArrowType.Int) type);
      case FloatingPoint ->
          elementType(field) == ElementType.FLOAT64 ? ScalarType.FLOAT64 : ScalarType.FLOAT32;
      case Decimal -> decimal((ArrowType.Decimal) type);
      case Null, Utf8, LargeUtf8, Utf8View ->
          ArrowTypes.isJson(field) ? ScalarType.JSON : ScalarType.STRING;
      case Binary, LargeBinary, BinaryView, FixedSizeBinary ->
          ArrowTypes.isUuid(field) ? LogicalType.UUID : ScalarType.BINARY;
      case Date -> ScalarType.DATE;
      case Time -> LogicalType.TIME;
      case Timestamp ->
          ((ArrowType.Timestamp) type).getTimezone() == null
              ? LogicalType.TIMESTAMP_NTZ
              : ScalarType.TIMESTAMP;
      case List, LargeList, FixedSizeList, ListView, LargeListView ->
          AttributeType.Array.of(type(element(field)), element(field).isNullable());
      case Map -> map(element(field).getChildren());
      case Struct -> ArrowTypes.isVariant(field) ? LogicalType.VARIANT : struct(field);
      case RunEndEncoded -> type(field.getChildren().get(1));
      default ->
          throw Invalid.argument(
              "the Arrow type "
                  + type
                  + ", which no attribute has; cast it to a number or a string");
    };
  }

  /**
   * The vector field that holds the values of a column.
   *
   * @param dimensions of the first vector in a column whose type does not say; empty if it has none
   * @param fallback the metric, unless the column's metadata names one
   */
  public static VectorField vectorField(
      Field field, Function<String, OptionalInt> dimensions, Metric fallback) {
    OptionalInt dimension =
        ArrowTypes.storage(field) instanceof ArrowType.FixedSizeList lists
            ? OptionalInt.of(lists.getListSize())
            : dimensions.apply(field.getName());
    if (dimension.isEmpty()) {
      throw Invalid.argument("no row has a vector; expected one that tells the dimension");
    }
    Metric metric =
        Arrays.stream(Metric.values())
            .filter(
                each -> each.name().equalsIgnoreCase(field.getMetadata().get(ArrowSchemas.METRIC)))
            .findFirst()
            .orElse(fallback);
    return VectorField.of(field.getName(), dimension.getAsInt(), metric)
        .with(isFloatArray(field) ? elementType(element(field)) : ElementType.FLOAT32);
  }

  static boolean isSparse(Field field) {
    return field.getMetadata().containsKey(ArrowSchemas.METRIC)
        && field.getType() instanceof ArrowType.Struct;
  }

  private static Field element(Field list) {
    return list.getChildren().get(0);
  }

  private static ElementType elementType(Field floats) {
    return switch (((ArrowType.FloatingPoint) floats.getType()).getPrecision()) {
      case HALF -> ElementType.FLOAT16;
      case SINGLE -> ElementType.FLOAT32;
      case DOUBLE -> ElementType.FLOAT64;
    };
  }

  private static AttributeType integer(ArrowType.Int type) {
    return switch (type.getIsSigned() ? type.getBitWidth() : 2 * type.getBitWidth()) {
      case Byte.SIZE -> LogicalType.INT8;
      case Short.SIZE -> LogicalType.INT16;
      case Integer.SIZE -> ScalarType.INT32;
      case Long.SIZE -> ScalarType.INT64;
      default -> new AttributeType.Decimal(UINT64_DIGITS, 0);
    };
  }

  private static AttributeType decimal(ArrowType.Decimal type) {
    int scale = Math.max(type.getScale(), 0);
    int whole = Math.max(type.getPrecision() - type.getScale(), 0);
    return new AttributeType.Decimal(whole + scale, scale);
  }

  private static AttributeType map(List<Field> entry) {
    return new AttributeType.Map(type(entry.get(0)), type(entry.get(1)), entry.get(1).isNullable());
  }

  private static AttributeType struct(Field struct) {
    return new AttributeType.Struct(
        struct.getChildren().stream()
            .map(field ->
                new AttributeType.Struct.Field(
                    field.getName(),
                    type(field),
                    field.isNullable(),
                    Optional.ofNullable(field.getMetadata().get(TableView.COMMENT))))
            .toList());
  }
}
