package io.vicinal.stores;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.text.Unicode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reduces an application's values to <em>plain values</em>, which JSON can hold: strings, finite
 * numbers, booleans, null, lists, and maps with string keys.
 */
final class MetadataValues {
  static final String SCALARS = "a string, a finite number, a boolean, a UUID, a date or a time";

  /** Also ends the descent into a list that contains itself. */
  private static final int MAX_DEPTH = 64;

  private static final int SHOWN_CHARACTERS = 80;

  private MetadataValues() {}

  /**
   * Returns the metadata of a document as plain values.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} for a value that has no plain form
   */
  static Map<String, Object> plain(Entry entry) {
    Map<String, Object> plain = new LinkedHashMap<>();
    String id = entry.id();
    entry
        .metadata()
        .forEach((key, value) -> plain.put(text(key, id, key), plain(value, id, key, 0)));
    return plain;
  }

  private static @Nullable Object plain(@Nullable Object value, String id, String key, int depth) {
    if (value == null) {
      return null;
    }
    if (depth > MAX_DEPTH) {
      throw refused(id, key, "is nested too deeply; expected at most " + MAX_DEPTH + " levels");
    }
    if (value instanceof Object[] array) {
      return plain(Arrays.asList(array), id, key, depth);
    }
    if (value instanceof Collection<?> elements) {
      List<Object> list = new ArrayList<>();
      elements.forEach(element -> list.add(plain(element, id, key, depth + 1)));
      return list;
    }
    if (value instanceof Map<?, ?> fields) {
      Map<String, Object> map = new LinkedHashMap<>();
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        if (!(field.getKey() instanceof String name)) {
          throw refused(id, key, "has the key " + describe(field.getKey()) + "; expected a string");
        }
        map.put(text(name, id, key), plain(field.getValue(), id, key, depth + 1));
      }
      return map;
    }
    Object scalar = scalar(value);
    if (scalar == null) {
      throw refused(
          id,
          key,
          "holds %s; expected %s, or a list or map of these".formatted(describe(value), SCALARS));
    }
    return scalar instanceof String text ? text(text, id, key) : scalar;
  }

  private static String text(String text, String id, String key) {
    Optional<String> fault = Unicode.fault(text);
    if (fault.isPresent()) {
      throw refused(id, key, "has a string whose " + fault.get());
    }
    return text;
  }

  /** Returns a String, Boolean, Long, Double or BigDecimal, or null if the value is no scalar. */
  static @Nullable Object scalar(@Nullable Object value) {
    if (value instanceof Boolean || value instanceof BigDecimal) {
      return value;
    }
    if (value instanceof Number number) {
      return number(number);
    }
    if (value instanceof Enum<?> constant) {
      return constant.name();
    }
    if (value instanceof LocalDateTime time) {
      return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
    }
    if (value instanceof LocalTime time) {
      return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
    }
    if (value instanceof CharSequence
        || value instanceof Character
        || value instanceof UUID
        || value instanceof LocalDate) {
      return value.toString();
    }
    if (value instanceof OffsetDateTime time) {
      return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
    }
    Instant instant = instant(value);
    return instant == null ? null : instant.toString();
  }

  private static @Nullable Object number(Number number) {
    if (number instanceof Float || number instanceof Double) {
      // By its digits, so that 0.1f equals 0.1.
      double wide = Double.parseDouble(number.toString());
      return Double.isFinite(wide) ? wide : null;
    }
    if (number instanceof BigInteger integer) {
      return new BigDecimal(integer);
    }
    boolean isInteger =
        number instanceof Long
            || number instanceof Integer
            || number instanceof Short
            || number instanceof Byte;
    return isInteger ? number.longValue() : null;
  }

  /** Returns the moment that a value stands for, or null if it is no moment. */
  @SuppressWarnings("JavaUtilDate") // Spring AI's filters take a Date.
  static @Nullable Instant instant(@Nullable Object value) {
    if (value instanceof OffsetDateTime time) {
      return time.toInstant();
    }
    if (value instanceof ZonedDateTime time) {
      return time.toInstant();
    }
    if (value instanceof Date date) {
      // The subclasses for SQL's dates and times refuse toInstant.
      return Instant.ofEpochMilli(date.getTime());
    }
    return value instanceof Instant instant ? instant : null;
  }

  /** Returns a value and its class, for a message. */
  static String describe(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    String text = value.toString();
    if (text.codePointCount(0, text.length()) > SHOWN_CHARACTERS) {
      text = text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "…";
    }
    return value instanceof String
        ? "the string '" + text + "'"
        : text + " (" + value.getClass().getSimpleName() + ")";
  }

  static VicinalException refused(String id, String key, String problem) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        "Cannot add document '%s': its metadata '%s' %s".formatted(id, key, problem));
  }
}
