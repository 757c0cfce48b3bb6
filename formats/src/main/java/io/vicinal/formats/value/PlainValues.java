package io.vicinal.formats.value;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives uniform access to plain values, since several classes can represent one kind of value. An
 * accessor returns null for a value of another kind.
 */
public final class PlainValues {
  /** How deep arrays and objects may lie in each other: readers recurse. */
  public static final int MAX_DEPTH = 64;

  /** How many values are read of a message, vectors aside: a byte can stand for an object. */
  public static final int MAX_VALUES = 500_000;

  /** A key of a map with its value. */
  public record Entry(@Nullable Object key, @Nullable Object value) {}

  private PlainValues() {}

  /** The fields of a value that must be an object. */
  public static Map<?, ?> fields(String what, @Nullable Object value) {
    if (value instanceof Map<?, ?> fields) {
      return fields;
    }
    throw Refusal.at(what, Refusal.of(value, "an object with fields"));
  }

  /**
   * Whether a value is of the commonest classes that hold no other. Most fields are, and asking
   * this first spares them tests for interfaces, which before Java 23 take some 30 ns to fail.
   */
  public static boolean isSimple(@Nullable Object value) {
    return value instanceof String || value instanceof Number || value instanceof Boolean;
  }

  /** The elements of an array, boxed. */
  public static @Nullable List<?> elements(@Nullable Object value) {
    if (value instanceof JsonArray array) {
      return array.elements();
    }
    if (value instanceof float[] floats) {
      return IntStream.range(0, floats.length).mapToObj(i -> floats[i]).toList();
    }
    if (value instanceof double[] doubles) {
      return Arrays.stream(doubles).boxed().toList();
    }
    return value instanceof List<?> list ? list : null;
  }

  /** The same value with every array in it, at any depth, as a list, and times as instants. */
  public static @Nullable Object withLists(@Nullable Object value) {
    if (value instanceof Map<?, ?> fields) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
      fields.forEach((name, each) -> copy.put(name, withLists(each)));
      return copy;
    }
    if (value instanceof ZonelessTime time) {
      return time.inUtc();
    }
    List<?> elements = elements(value);
    return elements == null ? value : elements.stream().map(PlainValues::withLists).toList();
  }

  /** Without reading the elements, which may be those of a vector; -1 for what is no array. */
  public static int size(@Nullable Object value) {
    if (value instanceof JsonArray array) {
      return array.size();
    }
    if (value instanceof float[] floats) {
      return floats.length;
    }
    if (value instanceof double[] doubles) {
      return doubles.length;
    }
    return value instanceof List<?> list ? list.size() : -1;
  }

  /**
   * The entries of a map. One whose keys are no strings is an array of pairs in JSON, and of
   * records in Avro.
   */
  public static @Nullable List<Entry> entries(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(each -> new Entry(each.getKey(), each.getValue()))
          .toList();
    }
    List<?> elements = elements(value);
    if (elements == null) {
      return null;
    }
    List<Entry> entries = new ArrayList<>();
    for (Object element : elements) {
      List<?> pair = elements(element);
      if (pair != null && pair.size() == 2) {
        entries.add(new Entry(pair.get(0), pair.get(1)));
      } else if (element instanceof Map<?, ?> record && record.containsKey("key")) {
        entries.add(new Entry(record.get("key"), record.get("value")));
      } else {
        return null;
      }
    }
    return Collections.unmodifiableList(entries);
  }

  /** A number that is exactly an int32. */
  public static @Nullable Integer int32(@Nullable Object value) {
    Long whole = Numbers.whole(value);
    return whole != null && whole.intValue() == whole ? whole.intValue() : null;
  }

  /** Bytes, in a buffer whose position is the caller's. */
  public static @Nullable ByteBuffer bytes(@Nullable Object value) {
    if (value instanceof byte[] array) {
      return ByteBuffer.wrap(array);
    }
    return value instanceof ByteBuffer buffer ? buffer.slice() : null;
  }

  /** Bytes, or a text that holds them in base64, as JSON has to. */
  public static @Nullable ByteBuffer bytesOrBase64(@Nullable Object value) {
    if (!(value instanceof CharSequence text)) {
      return bytes(value);
    }
    try {
      return ByteBuffer.wrap(Base64.getDecoder().decode(text.toString()));
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
  }

  /** Copies the remaining bytes, without moving the buffer's position. */
  public static byte[] copy(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return copy;
  }

  /** Well-formed UTF-8 only: a replacement character would be a word that nobody wrote. */
  public static String text(ByteBuffer bytes) {
    if (bytes.hasArray()) {
      int start = bytes.arrayOffset() + bytes.position();
      String text = new String(bytes.array(), start, bytes.remaining(), StandardCharsets.UTF_8);
      if (text.indexOf('\ufffd') < 0) {
        return text;
      }
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      // The decoder stops before what it cannot read.
      int place = bytes.position();
      throw Refusal.of(
          "0x%02x at byte %d of a text; expected UTF-8".formatted(bytes.get(place), place));
    }
  }

  /** Reads a component of a vector, which is a number, or a string of one. */
  public static float component(int index, @Nullable Object value) {
    if (value != null && Numbers.ifText(value) instanceof Number number) {
      return number.floatValue();
    }
    throw new VicinalException(
        ErrorCode.INVALID_VECTOR,
        "component " + index + " is " + Refusal.show(value) + "; expected a number");
  }
}
