package io.vicinal.formats;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ListType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Plain values as those of attributes. Floats are rounded and instants cut to microseconds; what
 * would change in any other way is refused.
 */
final class AttributeValues {
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final Optional<ChronoUnit> timestampUnit;

  AttributeValues(Optional<ChronoUnit> timestampUnit) {
    this.timestampUnit = timestampUnit;
  }

  Object of(AttributeType type, Object value) {
    return type instanceof ListType list
        ? list(list.element(), value)
        : scalar((ScalarType) type, value);
  }

  private List<Object> list(ScalarType type, Object value) {
    List<?> elements = PlainValues.elements(value);
    if (elements == null) {
      throw Refusal.of(value, "an array");
    }
    List<Object> list = new ArrayList<>(elements.size());
    try {
      elements.forEach(element -> list.add(scalar(type, element)));
    } catch (VicinalException e) {
      throw Refusal.at("element " + list.size(), e);
    }
    return list;
  }

  private Object scalar(ScalarType type, @Nullable Object value) {
    Object converted = value == null ? null : converted(type, value);
    if (converted == null || !type.accepts(converted)) {
      throw Refusal.of(value, expected(type));
    }
    return converted;
  }

  private @Nullable Object converted(ScalarType type, Object value) {
    return switch (type) {
      case BOOLEAN -> value;
      case INT32 -> PlainValues.int32(value);
      case INT64 -> PlainValues.wholeNumber(value);
      case FLOAT32 -> float32(value);
      case FLOAT64 -> float64(value);
      case STRING ->
          value instanceof CharSequence || value instanceof UUID ? value.toString() : null;
      case DATE -> date(value);
      case TIMESTAMP -> timestamp(value);
      case BINARY -> PlainValues.bytesOrBase64(value);
      case JSON -> json(value);
    };
  }

  private static String expected(ScalarType type) {
    return switch (type) {
      case BOOLEAN -> "true or false";
      case INT32 -> "a whole number within int32";
      case INT64 -> "a whole number within int64";
      case FLOAT32 -> "a number within float32";
      case FLOAT64 -> "a number within float64";
      case STRING -> "a string of well-formed Unicode";
      case DATE -> "a date such as '2026-11-24', or days since 1970";
      case TIMESTAMP ->
          "an instant such as '2026-11-24T12:00:00Z', or a number whose unit the schema or the"
              + " option '"
              + FormatOptions.TIMESTAMP_UNIT
              + "' names";
      case BINARY -> "bytes, or a string of them in base64";
      case JSON -> "JSON of well-formed Unicode";
    };
  }

  private static @Nullable Float float32(Object value) {
    if (value instanceof Number number && Float.isFinite(number.floatValue())) {
      return number.floatValue();
    }
    return isNotFinite(value) ? Float.valueOf(value.toString()) : null;
  }

  private static @Nullable Double float64(Object value) {
    if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      return number.doubleValue();
    }
    return isNotFinite(value) ? Double.valueOf(value.toString()) : null;
  }

  /** Whether it was so before it was rounded: a finite number must not become an infinite one. */
  private static boolean isNotFinite(Object value) {
    return NOT_FINITE.contains(value.toString());
  }

  private static @Nullable Object date(Object value) {
    try {
      return value instanceof CharSequence text
          ? LocalDate.parse(text, DateTimeFormatter.ISO_DATE)
          : NamedTypes.plain("date", value);
    } catch (DateTimeException notOne) {
      return null;
    }
  }

  private @Nullable Instant timestamp(Object value) {
    try {
      Instant instant = instant(value);
      return instant == null ? null : instant.truncatedTo(ChronoUnit.MICROS);
    } catch (DateTimeException | ArithmeticException notOne) {
      return null;
    }
  }

  private @Nullable Instant instant(Object value) {
    if (value instanceof CharSequence text) {
      return Instant.parse(text);
    }
    Long count = PlainValues.wholeNumber(value);
    if (count != null && timestampUnit.isPresent()) {
      return Instant.EPOCH.plus(count, timestampUnit.get());
    }
    return value instanceof Instant instant ? instant : null;
  }

  /** A string is the JSON text itself, as databases and Avro carry it. */
  private static String json(Object value) {
    if (!(value instanceof CharSequence)) {
      return JsonValues.write(value);
    }
    String text = value.toString();
    Object unused = JsonValues.read(text.getBytes(StandardCharsets.UTF_8));
    return text;
  }
}
