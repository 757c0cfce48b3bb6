package io.vicinal.arrow;

import io.vicinal.api.AttributeType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Timestamps;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/**
 * Decodes the bytes that a value has in a column without children, for readers that have no Arrow
 * vector. The results are those of {@link ColumnValues#read}.
 */
public final class FlatValues {
  private FlatValues() {}

  /**
   * The value of some bytes, which it takes over. A boolean is one byte, 0 or 1.
   *
   * @throws IllegalArgumentException if columns of the type have children
   */
  public static Object decode(AttributeType type, byte[] bytes) {
    if (type instanceof ScalarType scalar) {
      return scalar(scalar, bytes);
    }
    if (type instanceof LogicalType logical) {
      return logical(logical, bytes);
    }
    if (type instanceof AttributeType.Decimal decimal) {
      return new BigDecimal(new BigInteger(reversed(bytes)), decimal.scale());
    }
    if (type instanceof AttributeType.Text) {
      return text(bytes);
    }
    throw nested(type);
  }

  private static Object scalar(ScalarType type, byte[] bytes) {
    return switch (type) {
      case BOOLEAN -> bytes[0] == 1;
      case INT32 -> (int) number(bytes);
      case INT64 -> number(bytes);
      case FLOAT32 -> Float.intBitsToFloat((int) number(bytes));
      case FLOAT64 -> Double.longBitsToDouble(number(bytes));
      case STRING, JSON -> text(bytes);
      case DATE -> LocalDate.ofEpochDay(number(bytes));
      case TIMESTAMP -> Timestamps.ofMicros(number(bytes));
      case BINARY -> ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    };
  }

  private static Object logical(LogicalType type, byte[] bytes) {
    return switch (type) {
      case INT8 -> bytes[0];
      case INT16 -> (short) number(bytes);
      case TIMESTAMP_NTZ ->
          LocalDateTime.ofInstant(Timestamps.ofMicros(number(bytes)), ZoneOffset.UTC);
      case TIME -> LocalTime.MIN.plus(number(bytes), ChronoUnit.MICROS);
      case UUID -> text(bytes);
      case VARIANT -> throw nested(type);
    };
  }

  /** Of one to eight little-endian bytes, with a sign. */
  private static long number(byte[] bytes) {
    long number = bytes[bytes.length - 1];
    for (int i = bytes.length - 2; i >= 0; i--) {
      number = number << Byte.SIZE | Byte.toUnsignedLong(bytes[i]);
    }
    return number;
  }

  private static byte[] reversed(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[bytes.length - 1 - i] = bytes[i];
    }
    return reversed;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static IllegalArgumentException nested(AttributeType type) {
    return new IllegalArgumentException("a column of " + type + " has children");
  }
}
