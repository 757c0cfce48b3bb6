package io.vicinal.api;

import static java.time.temporal.ChronoField.NANO_OF_SECOND;

import io.vicinal.api.internal.text.Unicode;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Which values a type holds, and what is wrong with the others. Every write is held to these. */
final class ValueRules {
  private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final int NANOS_PER_MICRO = 1_000;
  private static final int LONGEST_SHOWN = 200;

  private ValueRules() {}

  /** Where in a value something does not fit, what it is and what would be right; null if none. */
  static @Nullable String fault(AttributeType type, Object value) {
    // First, since a test for an interface, such as that of arrays, is slow to fail.
    if (type instanceof ScalarType && fits(type, value)) {
      return null;
    }
    if (type instanceof AttributeType.Array array && value instanceof List<?> elements) {
      return arrayFault(array, elements);
    }
    if (type instanceof AttributeType.Map map && value instanceof Map<?, ?> entries) {
      return mapFault(map, entries);
    }
    if (type instanceof AttributeType.Struct struct && value instanceof Map<?, ?> fields) {
      return structFault(struct, fields);
    }
    return fits(type, value) ? null : describe(value) + "; expected " + type + hint(type, value);
  }

  private static @Nullable String arrayFault(AttributeType.Array type, List<?> elements) {
    int index = 0;
    for (Object element : elements) {
      if (element == null && !type.nullableElements()) {
        return "element " + index + " is null; leave it out of the list";
      }
      String fault = element == null ? null : fault(type.element(), element);
      if (fault != null) {
        return "element " + index + ": " + fault;
      }
      index++;
    }
    return null;
  }

  private static @Nullable String mapFault(AttributeType.Map type, Map<?, ?> entries) {
    for (Map.Entry<?, ?> entry : entries.entrySet()) {
      Object key = entry.getKey();
      String fault = key == null ? "null; expected " + type.key() : fault(type.key(), key);
      if (fault != null) {
        return "a key: " + fault;
      }
      fault = slotFault(type.value(), type.nullableValues(), entry.getValue());
      if (fault != null) {
        return "key '" + key + "': " + fault;
      }
    }
    return null;
  }

  private static @Nullable String structFault(AttributeType.Struct type, Map<?, ?> fields) {
    int known = 0;
    for (AttributeType.Struct.Field field : type.fields()) {
      String fault = slotFault(field.type(), field.nullable(), fields.get(field.name()));
      if (fault != null) {
        return "field '" + field.name() + "': " + fault;
      }
      known += fields.containsKey(field.name()) ? 1 : 0;
    }
    return known == fields.size() ? null : "the fields " + fields.keySet() + "; expected " + type;
  }

  private static @Nullable String slotFault(
      AttributeType type, boolean nullable, @Nullable Object value) {
    if (value == null) {
      return nullable ? null : "null; expected " + type + " NOT NULL";
    }
    return fault(type, value);
  }

  private static boolean fits(AttributeType type, Object value) {
    if (type instanceof ScalarType scalar) {
      return scalar.javaClass().isInstance(value) && isStorable(value);
    }
    if (type instanceof LogicalType logical) {
      return logical.javaClass().isInstance(value)
          && (logical == LogicalType.UUID
              ? UUID.matcher((String) value).matches()
              : isStorable(value));
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return value instanceof BigDecimal number && fitsExactly(decimal, number);
    }
    return type instanceof AttributeType.Text text
        && value instanceof String string
        && isStorable(string)
        && (text.kind() == AttributeType.Text.Kind.STRING || length(string) <= text.length());
  }

  private static boolean isStorable(Object value) {
    if (value instanceof String text) {
      return Unicode.isWellFormed(text);
    }
    if (value instanceof Instant instant) {
      return !instant.isBefore(ScalarType.MIN_TIMESTAMP)
          && !instant.isAfter(ScalarType.MAX_TIMESTAMP)
          && instant.get(NANO_OF_SECOND) % NANOS_PER_MICRO == 0;
    }
    if (value instanceof LocalDate date) {
      return !date.isBefore(ScalarType.MIN_DATE) && !date.isAfter(ScalarType.MAX_DATE);
    }
    if (value instanceof LocalDateTime time) {
      return isStorable(time.toInstant(ZoneOffset.UTC));
    }
    return !(value instanceof LocalTime time) || time.get(NANO_OF_SECOND) % NANOS_PER_MICRO == 0;
  }

  private static boolean fitsExactly(AttributeType.Decimal type, BigDecimal number) {
    if (number.signum() == 0) {
      return true;
    }
    long wholeDigits = (long) number.precision() - number.scale();
    return wholeDigits <= type.precision() - type.scale()
        && (number.scale() <= type.scale() || number.stripTrailingZeros().scale() <= type.scale());
  }

  private static String hint(AttributeType type, Object value) {
    if (value instanceof String text && !Unicode.isWellFormed(text)) {
      return " (of text: well-formed Unicode), but " + Unicode.fault(text).orElseThrow();
    }
    if (type == LogicalType.UUID) {
      return " in lower case, as in '123e4567-e89b-12d3-a456-426614174000'";
    }
    if (type instanceof AttributeType.Text && value instanceof String text) {
      return ", and it has " + length(text) + " characters";
    }
    return type instanceof AttributeType.Decimal && value instanceof BigDecimal
        ? ", which holds no such number without rounding"
        : "";
  }

  private static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  private static String describe(Object value) {
    String text = value.toString();
    String shown = text.length() <= LONGEST_SHOWN ? text : text.substring(0, LONGEST_SHOWN) + "…";
    return value.getClass().getSimpleName() + " '" + shown + "'";
  }
}
