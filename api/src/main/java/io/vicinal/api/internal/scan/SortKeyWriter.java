package io.vicinal.api.internal.scan;

import io.vicinal.api.AttributeType;
import io.vicinal.api.SortField;
import io.vicinal.api.Timestamps;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes values as a sort key: bytes whose unsigned order is that of the values, column by column.
 * No key of some columns is a prefix of another. Cursors hold such keys, so a change here needs a
 * new version of {@link CursorFormat}. For one thread.
 *
 * <p>The order is that of filters and of Spark: text by code points, NaN above all numbers, zero of
 * one sign.
 */
final class SortKeyWriter {
  private static final byte NULL_FIRST = 0;
  private static final byte VALUE = 1;
  private static final byte NULL_LAST = 2;

  private byte[] bytes = new byte[1 + Long.BYTES];
  private int size;

  /** Appends the value of a column. */
  SortKeyWriter add(SortField column, AttributeType type, @Nullable Object value) {
    reserve(1);
    if (value == null) {
      bytes[size++] = column.nullsFirst() ? NULL_FIRST : NULL_LAST;
      return this;
    }
    bytes[size++] = VALUE;
    int start = size;
    putValue(type, value);
    for (int i = start; column.descending() && i < size; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    return this;
  }

  byte[] finish() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  private void putValue(AttributeType type, Object value) {
    if (value instanceof String text) {
      putText(text);
    } else if (type instanceof AttributeType.Decimal decimal) {
      BigInteger unscaled = ((BigDecimal) value).setScale(decimal.scale()).unscaledValue();
      putSigned(unscaled.shiftRight(Long.SIZE).longValue());
      putSigned(unscaled.longValue() ^ Long.MIN_VALUE);
    } else {
      putSigned(rank(value));
    }
  }

  private static long rank(Object value) {
    if (value instanceof Double || value instanceof Float) {
      // Adding zero turns -0 into +0.
      long bits = Double.doubleToLongBits(((Number) value).doubleValue() + 0.0);
      return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    } else if (value instanceof Number integer) {
      return integer.longValue();
    } else if (value instanceof Boolean truth) {
      return truth ? 1 : 0;
    } else if (value instanceof LocalDate date) {
      return date.toEpochDay();
    } else if (value instanceof LocalTime time) {
      return time.toNanoOfDay();
    } else if (value instanceof LocalDateTime time) {
      return Timestamps.micros(time.toInstant(ZoneOffset.UTC));
    }
    return Timestamps.micros((Instant) value);
  }

  /** UTF-8 has no byte 0xFF, so adding one to each frees zero to end the text. */
  private void putText(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    reserve(utf8.length + 1);
    for (byte each : utf8) {
      bytes[size++] = (byte) (each + 1);
    }
    bytes[size++] = 0;
  }

  private void putSigned(long number) {
    reserve(Long.BYTES);
    ByteBuffer.wrap(bytes).putLong(size, number ^ Long.MIN_VALUE);
    size += Long.BYTES;
  }

  private void reserve(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
    }
  }
}
