package io.vicinal.spark.read;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.interop.Spark41;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * A key column, an attribute or a field of a struct, and how far the store treats its values as
 * Spark does.
 */
record StoredField(FieldReference reference, AttributeType type) {
  /** The field that an expression is, if it is one. */
  static Optional<StoredField> of(Expression expression, CollectionSchema schema) {
    if (!(expression instanceof NamedReference named)) {
      return Optional.empty();
    }
    List<String> names = List.of(named.fieldNames());
    FieldReference reference = new FieldReference(names.get(0), names.subList(1, names.size()));
    Optional<AttributeType> type =
        schema.key().columns().stream()
            .filter(column -> column.name().equals(reference.name()))
            .findFirst()
            .or(() -> schema.findAttribute(reference.name()))
            .map(Attribute::type);
    for (String step : reference.path()) {
      type = type.flatMap(outer -> field(outer, step));
    }
    return type.map(found -> new StoredField(reference, found));
  }

  private static Optional<AttributeType> field(AttributeType outer, String name) {
    return outer instanceof AttributeType.Struct struct
        ? struct.findField(name).map(AttributeType.Struct.Field::type)
        : Optional.empty();
  }

  /** The elements of this field, if it is a list. */
  Optional<StoredField> elements() {
    return type instanceof AttributeType.Array list
        ? Optional.of(new StoredField(reference, list.element()))
        : Optional.empty();
  }

  /** Whether it is a column of the table, and not inside one. */
  boolean isColumn() {
    return reference.path().isEmpty();
  }

  /** Not so JSON: to a filter, {@code null} and text that is no document are null, too. */
  boolean hasSparksNulls() {
    return type != ScalarType.JSON;
  }

  /** Not so collated strings, which the store compares by code point. */
  boolean hasSparksOrder() {
    return type.isOrdered()
        && !(type instanceof AttributeType.Text text && text.collation().isPresent());
  }

  /** The literal of a filter that compares with this field as Spark's does, if there is one. */
  Optional<Object> literal(Expression expression) {
    if (!(expression instanceof Literal<?> literal) || literal.value() == null) {
      return Optional.empty();
    }
    Object value = literal.value();
    DataType given = literal.dataType();
    if (given instanceof StringType && value instanceof UTF8String text) {
      // A String would have U+FFFD in place of bytes that are no UTF-8.
      return Spark40.collation(given).isEmpty() && Spark40.isValid(text)
          ? Optional.of(text(text.toString()))
          : Optional.empty();
    }
    if (given instanceof DateType) {
      return Optional.of(LocalDate.ofEpochDay((Integer) value));
    }
    if (given instanceof TimestampType) {
      return Optional.of(instant((Long) value));
    }
    if (given instanceof TimestampNTZType) {
      return Optional.of(LocalDateTime.ofInstant(instant((Long) value), ZoneOffset.UTC));
    }
    if (type == LogicalType.TIME) {
      return Spark41.isTime(given)
          ? Optional.of(LocalTime.ofNanoOfDay((Long) value))
          : Optional.empty();
    }
    return plain(value);
  }

  /**
   * A filter lower-cases what it compares a UUID with, and Spark does not. Like any capital letter,
   * {@code @} is in no UUID and lies between its digits and its letters.
   */
  private String text(String literal) {
    return type == LogicalType.UUID ? literal.replaceAll("[A-Z]", "@") : literal;
  }

  private static Instant instant(long microseconds) {
    return Instant.EPOCH.plus(microseconds, ChronoUnit.MICROS);
  }

  private static Optional<Object> plain(Object value) {
    if (value instanceof Boolean || value instanceof Long) {
      return Optional.of(value);
    }
    if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
      return Optional.of(((Number) value).longValue());
    }
    if (value instanceof Float || value instanceof Double) {
      return Optional.of(((Number) value).doubleValue());
    }
    return value instanceof Decimal exact
        ? Optional.of(exact.toJavaBigDecimal())
        : Optional.empty();
  }
}
