package io.vicinal.formats.convert;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Timestamps;
import io.vicinal.api.Variant;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.ZonelessTime;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.parquet.variant.VariantBuilder;
import org.apache.parquet.variant.VariantObjectBuilder;
import org.jspecify.annotations.Nullable;

/** Encodes plain values as Parquet variants, and keeps the types that their format gave them. */
final class VariantValues {
  /** The scale that the narrowest of the encoding's decimals holds. */
  private static final int SMALL_SCALE = 9;

  private VariantValues() {}

  static Variant of(@Nullable Object value) {
    VariantBuilder builder = new VariantBuilder();
    append(value, builder);
    org.apache.parquet.variant.Variant built = builder.build();
    return Variant.of(
        PlainValues.copy(built.getMetadataBuffer()), PlainValues.copy(built.getValueBuffer()));
  }

  private static void append(@Nullable Object value, VariantBuilder out) {
    List<?> elements = PlainValues.elements(value);
    if (value == null) {
      out.appendNull();
    } else if (value instanceof Map<?, ?> fields) {
      VariantObjectBuilder object = out.startObject();
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        object.appendKey(checked(ScalarType.STRING, String.valueOf(field.getKey())));
        append(field.getValue(), object);
      }
      out.endObject();
    } else if (elements != null) {
      VariantBuilder array = out.startArray();
      elements.forEach(element -> append(element, array));
      out.endArray();
    } else if (value instanceof Number number) {
      appendNumber(number, out);
    } else {
      appendScalar(value, out);
    }
  }

  private static void appendScalar(Object value, VariantBuilder out) {
    ByteBuffer bytes = PlainValues.bytes(value);
    if (bytes != null) {
      out.appendBinary(ByteBuffer.wrap(PlainValues.copy(bytes)));
    } else if (value instanceof Boolean truth) {
      out.appendBoolean(truth);
    } else if (value instanceof UUID uuid) {
      out.appendUUID(uuid);
    } else if (value instanceof LocalDate day) {
      out.appendDate(Math.toIntExact(checked(ScalarType.DATE, day).toEpochDay()));
    } else if (ZonelessTime.asInstant(value) instanceof Instant instant) {
      Instant stored = checked(ScalarType.TIMESTAMP, instant.truncatedTo(ChronoUnit.MICROS));
      out.appendTimestampTz(Timestamps.micros(stored));
    } else {
      out.appendString(checked(ScalarType.STRING, value.toString()));
    }
  }

  private static void appendNumber(Number number, VariantBuilder out) {
    Long whole = number instanceof BigDecimal ? null : Numbers.whole(number);
    if (whole != null) {
      out.appendLong(whole);
    } else if (number instanceof BigDecimal || number instanceof BigInteger) {
      appendDecimal(new BigDecimal(number.toString()), out);
    } else if (number instanceof Float single) {
      out.appendFloat(single);
    } else {
      out.appendDouble(number.doubleValue());
    }
  }

  /** The library picks the width by the precision alone, and readers hold the scale to it. */
  private static void appendDecimal(BigDecimal number, VariantBuilder out) {
    long digits = (long) number.precision() - Math.min(number.scale(), 0);
    if (digits <= AttributeType.Decimal.MAX_PRECISION
        && number.scale() <= Math.max(SMALL_SCALE, digits)) {
      out.appendDecimal(number.setScale(Math.max(number.scale(), 0)));
    } else if (Double.isFinite(number.doubleValue())
        && BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0) {
      out.appendDouble(number.doubleValue());
    } else {
      throw Refusal.of(number, "a number that a variant holds in all its digits, or a json column");
    }
  }

  private static <T> T checked(ScalarType type, T value) {
    if (!type.accepts(value)) {
      throw Refusal.of(value, "a valid " + type + " in a variant");
    }
    return value;
  }
}
