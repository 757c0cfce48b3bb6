package io.vicinal.server.flight;

import io.vicinal.api.CodePointOrder;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnValues;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Comparator;
import org.apache.arrow.vector.FieldVector;
import org.jspecify.annotations.Nullable;

/**
 * The id, or an attribute whose values have an order. It is that of filters, and of Spark: text by
 * code points, NaN above all numbers, zero of one sign.
 */
record OrderedField(String name, ScalarType type, Comparator<Object> order) {
  /**
   * The field of a name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, or {@link ErrorCode#INVALID_ARGUMENT}
   *     if its values have no order
   */
  static OrderedField of(CollectionSchema schema, String name) {
    ScalarType type = type(schema, name);
    return new OrderedField(name, type, order(name, type));
  }

  /** The value in a row of this field's column. */
  @Nullable Object read(FieldVector column, int row) {
    return column.isNull(row) ? null : ColumnValues.read(type, column, row);
  }

  private static ScalarType type(CollectionSchema schema, String name) {
    if (name.equals(CollectionSchema.ID)) {
      return schema.idType() == IdType.INT64 ? ScalarType.INT64 : ScalarType.STRING;
    }
    if (schema.attribute(name).type() instanceof ScalarType scalar) {
      return scalar;
    }
    throw unordered(name);
  }

  private static Comparator<Object> order(String name, ScalarType type) {
    return switch (type) {
      case BOOLEAN -> Comparator.comparing(Boolean.class::cast);
      case INT32, INT64 -> Comparator.comparingLong(value -> ((Number) value).longValue());
      // Adding zero turns -0 into +0.
      case FLOAT32, FLOAT64 ->
          Comparator.comparingDouble(value -> ((Number) value).doubleValue() + 0.0);
      case STRING -> Comparator.comparing(String.class::cast, CodePointOrder::compare);
      case DATE -> Comparator.comparing(LocalDate.class::cast);
      case TIMESTAMP -> Comparator.comparing(Instant.class::cast);
      case BINARY, JSON -> throw unordered(name);
    };
  }

  private static VicinalException unordered(String name) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "the values of attribute '"
            + name
            + "' have no order; expected the id, or an attribute that is no list, binary or JSON");
  }
}
