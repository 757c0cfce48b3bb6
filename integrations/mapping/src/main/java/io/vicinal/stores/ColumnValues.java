package io.vicinal.stores;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.Variant;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts between {@linkplain MetadataValues plain values} and the values of typed columns. */
final class ColumnValues {
  private ColumnValues() {}

  /**
   * Converts a plain value as a REST request would.
   *
   * @param refusal makes the error from a text such as "holds 1.5 (Double); expected int64"
   */
  static Object toColumn(
      Attribute column, Object value, Function<String, VicinalException> refusal) {
    return convert(column.type(), value, refusal);
  }

  private static Object convert(
      AttributeType type, Object value, Function<String, VicinalException> refusal) {
    Object converted;
    if (type == ScalarType.JSON) {
      converted = PlainJson.write(value);
    } else if (type instanceof AttributeType.Array list) {
      converted = value instanceof List<?> elements ? list(list, elements, refusal) : null;
    } else if (type instanceof AttributeType.Map || type instanceof AttributeType.Struct) {
      converted = value instanceof Map<?, ?> fields ? map(type, fields, refusal) : null;
    } else {
      converted = ScalarConverter.REQUEST.convert(type, byDigits(type, value));
    }
    if (converted == null || !type.accepts(converted)) {
      throw mismatch(type, value, refusal);
    }
    return converted;
  }

  private static List<Object> list(
      AttributeType.Array type, List<?> elements, Function<String, VicinalException> refusal) {
    List<Object> list = new ArrayList<>();
    for (Object element : elements) {
      list.add(element == null ? null : convert(type.element(), element, refusal));
    }
    return list;
  }

  private static Map<Object, Object> map(
      AttributeType type, Map<?, ?> fields, Function<String, VicinalException> refusal) {
    Map<Object, Object> map = new LinkedHashMap<>();
    fields.forEach((name, value) -> {
      AttributeType inner =
          inside(type, name.toString()).orElseThrow(() -> mismatch(type, fields, refusal));
      Object key = type instanceof AttributeType.Map of ? convert(of.key(), name, refusal) : name;
      if (value != null || type instanceof AttributeType.Map) {
        map.put(key, value == null ? null : convert(inner, value, refusal));
      }
    });
    return map;
  }

  /** A number of JSON counts as its digits, so 0.1 fits a float32 and 19.99 fits a decimal. */
  private static Object byDigits(AttributeType type, Object value) {
    if (value instanceof Number && (type == ScalarType.FLOAT32 || type == ScalarType.FLOAT64)) {
      return value.toString();
    }
    return value instanceof Double fraction && type instanceof AttributeType.Decimal
        ? BigDecimal.valueOf(fraction)
        : value;
  }

  private static VicinalException mismatch(
      AttributeType type, Object value, Function<String, VicinalException> refusal) {
    return refusal.apply(
        "holds %s; expected a value of the column's type, %s"
            .formatted(MetadataValues.describe(value), TypeText.format(type)));
  }

  /** Returns the type of the values under a key, or is empty if the type has no such key. */
  static Optional<AttributeType> inside(AttributeType type, String key) {
    if (type instanceof AttributeType.Struct struct) {
      return struct.findField(key).map(AttributeType.Struct.Field::type);
    }
    if (type instanceof AttributeType.Map map) {
      return Optional.of(map.value());
    }
    return type == ScalarType.JSON ? Optional.of(type) : Optional.empty();
  }

  /** Returns a column's value with its dates and times in ISO 8601, and its bytes in base64. */
  static @Nullable Object fromColumn(AttributeType type, @Nullable Object value) {
    if (value == null || value instanceof Number) {
      return value;
    }
    if (type == ScalarType.JSON) {
      return PlainJson.read((String) value);
    }
    if (type instanceof AttributeType.Array list) {
      return ((List<?>) value).stream().map(each -> fromColumn(list.element(), each)).toList();
    }
    if (value instanceof Map<?, ?> fields) {
      Map<String, Object> map = new LinkedHashMap<>();
      fields.forEach((key, each) -> {
        String name = key instanceof ByteBuffer bytes ? base64(bytes) : key.toString();
        map.put(name, fromColumn(inside(type, name).orElseThrow(), each));
      });
      return map;
    }
    if (value instanceof Variant variant) {
      return Map.of("metadata", base64(variant.metadata()), "value", base64(variant.value()));
    }
    return value instanceof ByteBuffer bytes ? base64(bytes) : MetadataValues.scalar(value);
  }

  private static String base64(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
