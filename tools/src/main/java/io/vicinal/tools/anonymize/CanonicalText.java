package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The text that is hashed or masked. Exports are joined by their hashes, so it never changes. */
final class CanonicalText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT);

  private CanonicalText() {}

  /** Whether the values of a scalar type have one. */
  static boolean existsFor(AttributeType type) {
    return type != ScalarType.BINARY && type != ScalarType.FLOAT32 && type != ScalarType.FLOAT64;
  }

  /** Equal for equal values, whatever the width, scale or padding of their types. */
  static String of(AttributeType type, Object value) {
    if (value instanceof BigDecimal number) {
      return number.stripTrailingZeros().toPlainString();
    }
    if (value instanceof Instant instant) {
      return of(type, LocalDateTime.ofInstant(instant, ZoneOffset.UTC)) + "Z";
    }
    if (value instanceof LocalDateTime time) {
      return time.toLocalDate() + "T" + TIME.format(time);
    }
    if (type instanceof AttributeType.Text text && text.kind() == AttributeType.Text.Kind.CHAR) {
      return ((String) value).replaceFirst(" +\\z", "");
    }
    return value instanceof LocalTime time ? TIME.format(time) : value.toString();
  }
}
