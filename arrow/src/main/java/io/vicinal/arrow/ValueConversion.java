package io.vicinal.arrow;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.Variant;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.api.internal.text.Unicode;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts values that others wrote to the type of an attribute. Scalars are left to a {@link
 * ScalarConverter}, by default that of requests.
 *
 * <pre>
 * to             from
 * json, variant  any value; a text is read as JSON, unless it is within a list or a map
 * list           List
 * struct, map    Map; for a map also a list of entries; for all three a JSON text
 * </pre>
 *
 * <p>Bytes are a {@code byte[]} or a {@link ByteBuffer}. NaN, by which pandas marks a gap, becomes
 * null in an integer or a decimal.
 */
public final class ValueConversion {
  private static final int LONGEST_SHOWN = 80;
  private static final String UTF_8 = "a string in UTF-8";

  private ValueConversion() {}

  /**
   * The value in the Java class of the type.
   *
   * @return null if the value stands for none
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} with the value and what would be
   *     right; the caller adds record and column
   */
  public static @Nullable Object convert(AttributeType type, @Nullable Object value) {
    return convert(type, value, ScalarConverter.REQUEST);
  }

  /**
   * Converts under other policies. Keys of maps, variants and JSON texts keep those of requests.
   */
  public static @Nullable Object convert(
      AttributeType type, @Nullable Object value, ScalarConverter scalars) {
    if (value == null) {
      return null;
    }
    Object plain = value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    if (type == ScalarType.JSON) {
      return checked(type, plain, json(plain));
    }
    if (type == LogicalType.VARIANT) {
      return plain instanceof Variant ? plain : Variants.encode(parsed(plain));
    }
    if (plain instanceof Variant variant) {
      return convert(type, Variants.decode(variant));
    }
    if (NestedConversion.isNested(type)) {
      return NestedConversion.convert(type, plain, scalars);
    }
    if (isGap(type, plain)) {
      return null;
    }
    Object converted =
        plain instanceof JsonText json
            ? ScalarConverter.REQUEST.convert(type, json.text())
            : scalars.convert(type, plain);
    Object checked = checked(type, plain, converted);
    return type instanceof AttributeType.Decimal decimal && checked instanceof BigDecimal number
        ? (number.signum() == 0 ? BigDecimal.ZERO : number).setScale(decimal.scale())
        : checked;
  }

  private static boolean isGap(AttributeType type, Object value) {
    return Numbers.isFloat(value)
        && Double.isNaN(((Number) value).doubleValue())
        && (Numbers.bits(type) > 0 || type instanceof AttributeType.Decimal);
  }

  /** Converts a value of a format that has only text, in which bytes are base64. */
  public static @Nullable Object parse(AttributeType type, String text, ScalarConverter scalars) {
    if (type != ScalarType.BINARY) {
      return convert(type, text, scalars);
    }
    try {
      return ByteBuffer.wrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw refusal(text, "bytes in base64");
    }
  }

  /** The key and the value of a map's entry, in any form that {@link #convert} takes. */
  public static List<?> mapEntry(Object entry) {
    return NestedConversion.pair(entry);
  }

  /** Whether a type of numbers holds a number in all of its digits. */
  public static boolean holds(AttributeType type, BigDecimal number) {
    Object converted = ScalarConverter.REQUEST.convert(type, number);
    return converted != null && type.accepts(converted);
  }

  /** What a type takes, in words that follow "expected". */
  public static String expected(AttributeType type) {
    if (type instanceof ScalarType scalar) {
      return switch (scalar) {
        case BOOLEAN -> "true or false";
        case INT32 -> "a whole number from -2^31 to 2^31 - 1";
        case INT64 -> "a whole number from -2^63 to 2^63 - 1";
        case FLOAT32 -> "a number within the range and precision of float32; a cast rounds it";
        case FLOAT64 -> "a number within the range and precision of float64";
        case STRING -> "a string";
        case DATE -> "a date such as \"2026-11-24\"";
        case TIMESTAMP -> "an instant in microseconds such as \"2026-11-24T12:00:00.000001Z\"";
        case BINARY -> "bytes";
        case JSON -> "a JSON value";
      };
    }
    if (type instanceof LogicalType logical) {
      return switch (logical) {
        case INT8 -> "a whole number from -128 to 127";
        case INT16 -> "a whole number from -32768 to 32767";
        case TIMESTAMP_NTZ -> "a timestamp in microseconds such as \"2026-11-24T12:00:00.000001\"";
        case TIME -> "a time of day in microseconds such as \"12:00:00.000001\"";
        case UUID -> "a UUID such as \"123e4567-e89b-12d3-a456-426614174000\"";
        case VARIANT -> "a JSON value";
      };
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return "a number with at most %s digits before the point and %s after it"
          .formatted(decimal.precision() - decimal.scale(), decimal.scale());
    }
    if (type instanceof AttributeType.Text text) {
      return text.kind() == AttributeType.Text.Kind.STRING
          ? "a string"
          : "a string of at most " + text.length() + " characters";
    }
    return "a value of type " + TypeText.format(type);
  }

  /** A value for a message: short, and in quotes if it is a text. */
  public static String show(@Nullable Object value) {
    String text =
        value instanceof ByteBuffer bytes
            ? "0x" + HexFormat.of().formatHex(bytes(bytes))
            : String.valueOf(value);
    String shown = text.length() <= LONGEST_SHOWN ? text : text.substring(0, LONGEST_SHOWN) + "…";
    return value instanceof CharSequence ? '"' + shown + '"' : shown;
  }

  static VicinalException refusal(@Nullable Object value, String expected) {
    return new VicinalException(ErrorCode.INVALID_RECORD, show(value) + "; expected " + expected);
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /** What a text holds as JSON; any other value as it is. */
  static @Nullable Object parsed(Object value) {
    return value instanceof CharSequence || value instanceof JsonText
        ? new JsonText(value.toString()).parse()
        : value;
  }

  private static String json(Object value) {
    return value instanceof CharSequence ? value.toString() : JsonText.of(value).text();
  }

  private static Object checked(AttributeType type, Object value, @Nullable Object converted) {
    if (converted != null && type.accepts(converted)) {
      return converted;
    }
    Optional<String> broken =
        converted instanceof String string ? Unicode.fault(string) : Optional.empty();
    if (broken.isPresent()) {
      throw refusal(value, "well-formed Unicode, but " + broken.get());
    }
    if (Numbers.isCode(type, value)) {
      throw refusal(
          value, "a whole number without a leading zero or +; remove that, or use a string column");
    }
    boolean text = type == ScalarType.STRING || type instanceof AttributeType.Text;
    boolean malformed = text && converted == null && value instanceof ByteBuffer;
    throw refusal(value, malformed ? UTF_8 : expected(type));
  }

  static String utf8(ByteBuffer bytes) {
    String text = ScalarConverter.utf8(bytes);
    if (text == null) {
      throw refusal(bytes, UTF_8);
    }
    return text;
  }
}
