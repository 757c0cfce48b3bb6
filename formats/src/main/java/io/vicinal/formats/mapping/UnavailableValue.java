package io.vicinal.formats.mapping;

import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.ZonelessTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Debezium's placeholder for a large unchanged value, which PostgreSQL does not log
 * (TOAST). It comes in the type of its column: as text, as bytes, as an array of one text or of the
 * bytes as numbers, or as a map. Immutable.
 */
public final class UnavailableValue {
  /** Debezium's default of {@code unavailable.value.placeholder}. */
  public static final String DEFAULT = PlaceholderProperty.DEBEZIUM;

  private final String text;
  private final byte[] bytes;
  private final Set<String> texts;
  private final byte[][] encodedTexts;

  /** Longer strings need not be hashed. */
  private final int longest;

  /** For Debezium's setting, which may give the bytes behind {@code hex:}. */
  public UnavailableValue(String setting) {
    this.bytes =
        setting.matches("hex:(\\p{XDigit}{2})+")
            ? HexFormat.of().parseHex(setting.substring("hex:".length()))
            : setting.getBytes(StandardCharsets.UTF_8);
    this.text = new String(bytes, StandardCharsets.UTF_8);
    this.texts =
        Set.copyOf(
            List.of(
                text,
                Base64.getEncoder().encodeToString(bytes),
                Base64.getUrlEncoder().encodeToString(bytes),
                UUID.nameUUIDFromBytes(bytes).toString(),
                HexFormat.of().formatHex(bytes),
                JsonValues.write(text),
                JsonValues.write(Map.of(text, text))));
    this.encodedTexts =
        texts.stream().map(each -> each.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
    this.longest = texts.stream().mapToInt(String::length).max().orElseThrow();
  }

  /**
   * The refusal of an insert that lacks values, as the second half of an update of the key does.
   */
  public static VicinalException inNewRow(RecordId id, List<?> lacking) {
    return Refusal.of(
        ("a new row with Debezium's placeholder in %s, as after a change of its key, so record %s"
                + " is missing. Give the table REPLICA IDENTITY FULL, update that row again, and"
                + " set this message aside as a dead letter")
            .formatted(lacking, id));
  }

  /**
   * Whether the value of an attribute is the placeholder, or a query has made it of one: by joining
   * texts, as in {@code title || body}, or by putting it into a struct, an array or a map. A text
   * that has it elsewhere than at an end may just mention it.
   */
  public boolean isPartOf(@Nullable Object value) {
    return anyPart(
        value,
        part ->
            is(part)
                || (part instanceof String found
                    && (found.startsWith(text) || found.endsWith(text))));
  }

  /** As {@link #isPartOf(Object)}, but no longer text counts. */
  public boolean isValueIn(@Nullable Object value) {
    return anyPart(value, this::is);
  }

  private static boolean anyPart(@Nullable Object value, Predicate<@Nullable Object> test) {
    if (test.test(value)) {
      return true;
    }
    if (PlainValues.isSimple(value)) {
      return false;
    }
    if (value instanceof Map<?, ?> fields) {
      return fields.values().stream().anyMatch(field -> anyPart(field, test));
    }
    return value instanceof List<?> elements
        && elements.stream().anyMatch(element -> anyPart(element, test));
  }

  /** As {@link #isPartOf(Object)}, of a text in the first bytes of an array. Allocates nothing. */
  public boolean isPartOf(byte[] utf8, int length) {
    for (byte[] form : encodedTexts) {
      if (form.length == length && startsAt(utf8, 0, form)) {
        return true;
      }
    }
    return length >= bytes.length
        && (startsAt(utf8, 0, bytes) || startsAt(utf8, length - bytes.length, bytes));
  }

  private static boolean startsAt(byte[] whole, int from, byte[] part) {
    return Arrays.equals(whole, from, from + part.length, part, 0, part.length);
  }

  /** The placeholder as a text. */
  public String text() {
    return text;
  }

  /** Returns whether a whole value is the placeholder, in any of its forms. */
  public boolean is(@Nullable Object value) {
    if (PlainValues.isSimple(value)) {
      return value instanceof String found && found.length() <= longest && texts.contains(found);
    }
    if (value == null || (value instanceof float[] vector && vector.length != bytes.length)) {
      return false;
    }
    if (value instanceof Map<?, ?> map) {
      return map.size() == 1 && text.equals(map.get(text));
    }
    int size = PlainValues.size(value);
    List<?> elements = size == 1 || size == bytes.length ? PlainValues.elements(value) : null;
    if (elements == null) {
      return isScalar(value);
    }
    return (size == 1 && isScalar(elements.get(0))) || (size == bytes.length && areBytes(elements));
  }

  private boolean isScalar(@Nullable Object value) {
    if (value instanceof UUID) {
      return texts.contains(value.toString());
    }
    return value instanceof CharSequence found
        ? found.length() <= longest && texts.contains(found.toString())
        : (value instanceof byte[] || value instanceof ByteBuffer)
            && ByteBuffer.wrap(bytes).equals(PlainValues.bytes(value));
  }

  private boolean areBytes(List<?> elements) {
    return IntStream.range(0, bytes.length).allMatch(i -> wasWrittenAs(bytes[i], elements.get(i)));
  }

  /** The numbers of an array of days or timestamps have been taken for those by now. */
  private static boolean wasWrittenAs(byte number, @Nullable Object element) {
    if (element instanceof LocalDate day) {
      return day.toEpochDay() == number;
    }
    if (element != null && ZonelessTime.asInstant(element) instanceof Instant instant) {
      return Stream.of(ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS)
          .anyMatch(unit -> Instant.EPOCH.plus(number, unit).equals(instant));
    }
    return element instanceof Number found && found.doubleValue() == number;
  }
}
