package io.vicinal.formats.encoding;

import io.vicinal.formats.value.JsonArray;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.LogicalValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes JSON with or without the wrapper of Kafka Connect's converter: {@code {"schema": ...,
 * "payload": ...}}. The schema tells which numbers are days or microseconds, and which strings are
 * bytes or decimals. A value that contradicts the schema is passed on unchanged, so that the
 * conversion to its column can refuse it.
 */
public final class ConnectJson {
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final String JSON_TEXT = "io.debezium.data.Json";

  private ConnectJson() {}

  /**
   * The plain value of a text, without the wrapper, a byte order mark or the id of a JSON Schema.
   */
  public static @Nullable Object read(byte[] bytes) {
    return read(bytes, schema -> {});
  }

  /** The same, showing a listener the schema of the wrapper. */
  public static @Nullable Object read(byte[] bytes, Consumer<@Nullable Object> listener) {
    Object value = parse(bytes);
    if (value instanceof Map<?, ?> wrapper
        && wrapper.size() == 2
        && wrapper.containsKey("schema")
        && wrapper.containsKey("payload")) {
      listener.accept(wrapper.get("schema"));
      return typed(wrapper.get("schema"), wrapper.get("payload"));
    }
    return value;
  }

  /** Of a text that is read as null: whether that is the payload of a wrapper. */
  public static boolean isWrapped(byte[] bytes) {
    return parse(bytes) != null;
  }

  private static @Nullable Object parse(byte[] bytes) {
    boolean isUtf16 = isUtf16(bytes);
    if (isUtf16 ? bytes.length == Character.BYTES : Arrays.equals(bytes, BYTE_ORDER_MARK)) {
      throw Refusal.of(
          "only a byte order mark, 0x" + HexFormat.of().formatHex(bytes) + "; expected JSON");
    }
    return isUtf16 ? JsonValues.read(utf8(bytes)) : JsonValues.read(bytes, start(bytes));
  }

  /** Windows PowerShell and .NET's Encoding.Unicode write it, behind a byte order mark. */
  private static boolean isUtf16(byte[] bytes) {
    return bytes.length >= 2
        && ((bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)
            || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff));
  }

  private static byte[] utf8(byte[] utf16) {
    try {
      CharBuffer text = StandardCharsets.UTF_16.newDecoder().decode(ByteBuffer.wrap(utf16));
      return text.toString().getBytes(StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw Refusal.of("malformed UTF-16 behind its byte order mark; expected JSON in UTF-8");
    }
  }

  private static int start(byte[] bytes) {
    if (SchemaId.isFramed(bytes)) {
      return SchemaId.ID_BYTES;
    }
    int length = BYTE_ORDER_MARK.length;
    return bytes.length >= length && Arrays.equals(bytes, 0, length, BYTE_ORDER_MARK, 0, length)
        ? length
        : 0;
  }

  private static @Nullable Object typed(@Nullable Object description, @Nullable Object value) {
    if (value == null || !(description instanceof Map<?, ?> schema)) {
      return value;
    }
    Object typed =
        switch (String.valueOf(schema.get("type"))) {
          case "struct" -> struct(PlainValues.elements(schema.get("fields")), value);
          case "array" -> array(schema.get("items"), value);
          case "bytes" -> bytes(schema, value);
          // No String, which would be taken for a JSON string: see FieldMapping.
          case "string" ->
              JSON_TEXT.equals(schema.get("name")) && value instanceof String text
                  ? CharBuffer.wrap(text)
                  : value;
          default -> value;
        };
    return schema.get("name") instanceof String name ? LogicalValues.convert(name, typed) : typed;
  }

  private static Object struct(@Nullable List<?> fields, Object value) {
    if (fields == null || !(value instanceof Map<?, ?> given)) {
      return value;
    }
    Map<Object, @Nullable Object> schemas = new LinkedHashMap<>();
    for (Object field : fields) {
      if (field instanceof Map<?, ?> schema && schema.get("field") instanceof String name) {
        schemas.put(name, schema);
      }
    }
    Map<Object, @Nullable Object> struct = new LinkedHashMap<>();
    given.forEach((name, each) -> struct.put(name, typed(schemas.get(name), each)));
    return struct;
  }

  /** Only elements of a named type are read here: others may be the components of a vector. */
  private static Object array(@Nullable Object items, Object value) {
    if (!(items instanceof Map<?, ?> schema && isNamedScalar(schema))
        || !(value instanceof JsonArray array)) {
      return value;
    }
    List<@Nullable Object> elements = new ArrayList<>();
    array.elements().forEach(element -> elements.add(typed(schema, element)));
    return elements;
  }

  private static boolean isNamedScalar(Map<?, ?> schema) {
    return switch (String.valueOf(schema.get("type"))) {
      case "struct" -> LogicalValues.VARIABLE_SCALE_DECIMAL.equals(schema.get("name"));
      case "array" -> false;
      default -> schema.containsKey("name");
    };
  }

  private static Object bytes(Map<?, ?> schema, Object value) {
    ByteBuffer bytes = PlainValues.bytesOrBase64(value);
    if (bytes == null) {
      return value;
    }
    if (LogicalValues.DECIMAL.equals(schema.get("name"))
        && schema.get("parameters") instanceof Map<?, ?> parameters
        && parameters.get("scale") instanceof String scale
        && scale.matches("-?[0-9]{1,9}")) {
      return LogicalValues.decimal(bytes, Integer.parseInt(scale));
    }
    return bytes;
  }
}
