package io.vicinal.formats.convert;

import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.DecimalHandling;
import io.vicinal.formats.options.FormatOptions.ValueFormat;
import io.vicinal.formats.value.LogicalValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import io.vicinal.formats.value.TimeOfDayCount;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the numbers of one column that come as text, or as Debezium's decimals in JSON without
 * schemas. Those are base64 without their scale, and some of that is digits: 1434 stands for
 * -2650632. Only the option {@code decimal-handling} tells such digits from a number.
 */
final class EncodedNumbers {
  private static final Pattern BASE64 =
      Pattern.compile("(?:[A-Za-z0-9+/]{4})*+(?:[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{2}==)?");

  /** Such as NaN, Infinity and none. */
  private static final Pattern WORD = Pattern.compile("\\+?[A-Z]?[a-z]*");

  private static final String REMEDY =
      "JSON with schemas and decimal.handling.mode=precise, or decimal.handling.mode=string";

  private final boolean isDebeziums;
  private final Optional<DecimalHandling> handling;
  private final String column;
  private final Ambiguities ambiguities;

  EncodedNumbers(FormatOptions options, String column, Ambiguities ambiguities) {
    this.isDebeziums = options.format == ValueFormat.DEBEZIUM_JSON;
    this.handling = options.decimalHandling;
    this.column = column;
    this.ambiguities = ambiguities;
  }

  /** The number that a value encodes; any other value as it is. */
  Object plain(Object value) {
    if (value instanceof Number) {
      return value instanceof TimeOfDayCount count ? BigDecimal.valueOf(count.longValue()) : value;
    }
    if (value instanceof String text) {
      return ofText(text);
    }
    if (value instanceof Map<?, ?> parts && parts.size() == 2) {
      Integer scale = PlainValues.int32(parts.get("scale"));
      ByteBuffer unscaled = PlainValues.bytesOrBase64(parts.get("value"));
      return scale == null || unscaled == null ? value : LogicalValues.decimal(unscaled, scale);
    }
    return Numbers.ifText(value);
  }

  private Object ofText(String text) {
    Object number = Numbers.ifText(text);
    if (text.length() % 4 != 0 || !BASE64.matcher(text).matches() || WORD.matcher(text).matches()) {
      return number;
    }
    boolean isNumber = number instanceof Number;
    if (isNumber && handling.isEmpty()) {
      ambiguities.warn(FormatOptions.DECIMAL_HANDLING, () -> doubt(text));
    } else if (isNumber
        ? handling.get() == DecimalHandling.PRECISE
        : isDebeziums || text.endsWith("=")) {
      throw Refusal.of(
          "%s looks like Debezium's decimal in base64, which lacks its scale; expected %s"
              .formatted(Refusal.show(text), REMEDY));
    }
    return number;
  }

  private Remedy doubt(String text) {
    return Remedy.of(
        "reading %s for the column '%s' as a number, but it may be Debezium's decimal in base64;"
            + " expected %s if it is a number, or %s, which rejects it",
        Refusal.show(text),
        column,
        Remedy.set(FormatOptions.DECIMAL_HANDLING, DecimalHandling.STRING),
        Remedy.set(FormatOptions.DECIMAL_HANDLING, DecimalHandling.PRECISE));
  }
}
