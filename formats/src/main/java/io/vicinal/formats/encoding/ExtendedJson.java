package io.vicinal.formats.encoding;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.formats.value.JsonArray;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decodes MongoDB's Extended JSON to plain values, in the strict, relaxed and canonical modes. A
 * type that has no plain value, such as a regular expression, stays the object that it is written
 * as.
 */
public final class ExtendedJson {
  // Subtypes of binary data.
  private static final String UUID_SUBTYPE = "04";
  private static final String VECTOR_SUBTYPE = "09";

  // A binary vector starts with the type of its components and a byte of padding.
  private static final int VECTOR_HEADER_BYTES = 2;
  private static final byte INT8_COMPONENTS = 0x03;
  private static final byte FLOAT32_COMPONENTS = 0x27;

  private ExtendedJson() {}

  /** Parses a text into a plain value. */
  public static @Nullable Object read(CharSequence text) {
    return plain(JsonValues.read(text.toString().getBytes(StandardCharsets.UTF_8)));
  }

  private static @Nullable Object plain(@Nullable Object value) {
    // An array of bare numbers stays unread: it may be a vector.
    if (value instanceof JsonArray array && array.toString().contains("\"$")) {
      List<@Nullable Object> elements = new ArrayList<>(array.size());
      array.elements().forEach(element -> elements.add(plain(element)));
      return elements;
    }
    return value instanceof Map<?, ?> object ? ofObject(object) : value;
  }

  private static @Nullable Object ofObject(Map<?, ?> object) {
    if (object.containsKey("$binary")) {
      return object.get("$binary") instanceof Map<?, ?> parts
          ? binary(parts.get("base64"), parts.get("subType"))
          : binary(object.get("$binary"), object.get("$type"));
    }
    String type = object.size() == 1 ? String.valueOf(object.keySet().iterator().next()) : "";
    Object content = object.get(type);
    return switch (type) {
      case "$oid", "$symbol" -> content;
      case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal" ->
          content == null ? null : Numbers.ifText(content);
      case "$date" -> date(plain(content));
      case "$timestamp" -> timestamp(content);
      case "$undefined" -> null;
      default -> document(object);
    };
  }

  private static Map<Object, @Nullable Object> document(Map<?, ?> object) {
    Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
    object.forEach((name, value) -> fields.put(name, plain(value)));
    return fields;
  }

  private static Instant date(@Nullable Object value) {
    Long millis = Numbers.whole(value);
    try {
      return millis != null
          ? Instant.ofEpochMilli(millis)
          : OffsetDateTime.parse(String.valueOf(value)).toInstant();
    } catch (DateTimeException e) {
      throw malformed("$date", value, "milliseconds since 1970, or a time with an offset");
    }
  }

  private static Instant timestamp(@Nullable Object value) {
    Long seconds = value instanceof Map<?, ?> parts ? Numbers.whole(parts.get("t")) : null;
    if (seconds == null || seconds >>> Integer.SIZE != 0) {
      throw malformed("$timestamp", value, "seconds since 1970 in the field 't'");
    }
    return Instant.ofEpochSecond(seconds);
  }

  private static Object binary(@Nullable Object base64, @Nullable Object subtype) {
    ByteBuffer bytes = PlainValues.bytesOrBase64(base64);
    if (bytes == null) {
      throw malformed("$binary", base64, "base64");
    }
    if (UUID_SUBTYPE.equals(subtype) && bytes.remaining() == 2 * Long.BYTES) {
      return new UUID(bytes.getLong(), bytes.getLong());
    }
    return VECTOR_SUBTYPE.equals(subtype) ? vector(bytes) : bytes;
  }

  /** One of packed bits stays an object: its bytes must not pass for floats. */
  private static Object vector(ByteBuffer bytes) {
    int size = bytes.remaining() - VECTOR_HEADER_BYTES;
    if (size >= 0 && bytes.get(0) == FLOAT32_COMPONENTS && size % Float.BYTES == 0) {
      float[] floats = new float[size / Float.BYTES];
      bytes
          .position(VECTOR_HEADER_BYTES)
          .order(ByteOrder.LITTLE_ENDIAN)
          .asFloatBuffer()
          .get(floats);
      return floats;
    }
    if (size >= 0 && bytes.get(0) == INT8_COMPONENTS) {
      float[] floats = new float[size];
      for (int i = 0; i < size; i++) {
        floats[i] = bytes.get(VECTOR_HEADER_BYTES + i);
      }
      return floats;
    }
    return Map.of("$binary", bytes, "$type", VECTOR_SUBTYPE);
  }

  private static VicinalException malformed(String type, @Nullable Object found, String expected) {
    return Refusal.at("'" + type + "'", Refusal.of(found, expected));
  }
}
