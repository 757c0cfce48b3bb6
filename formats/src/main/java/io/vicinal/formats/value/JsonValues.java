package io.vicinal.formats.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON into plain values, and writes plain values as JSON. Numbers are read exactly. Arrays
 * are checked and left as {@link JsonArray}s, since only the field that they go to tells whether
 * they are vectors.
 */
public final class JsonValues {
  private static final JsonFactory STRICT =
      JsonFactory.builder()
          // Always UTF-8, whose places are counted in bytes.
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // Reads a float without making a string of it.
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(PlainValues.MAX_DEPTH).build())
          .build();

  /** Python writes NaN and Infinity without quotes. */
  private static final JsonFactory JSON =
      new JsonFactoryBuilder(STRICT).enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  /** The end of a message of Jackson that speaks of its own settings. */
  private static final Pattern PARSER_DETAIL =
      Pattern.compile(
          " \\([^(]*(\\[Source: |Feature ').*|[:,] enable `.*|, from `[^`]*`", Pattern.DOTALL);

  /** One way to read a text. */
  @FunctionalInterface
  interface Reading<T> {
    /** Reads the value at whose first token the parser is. */
    T from(JsonValues json) throws IOException;
  }

  private final byte[] bytes;
  private final int offset;
  private final JsonParser parser;
  private int values;

  private JsonValues(byte[] bytes, int offset, JsonParser parser) {
    this.bytes = bytes;
    this.offset = offset;
    this.parser = parser;
  }

  /** The one value that a text holds. */
  public static @Nullable Object read(byte[] bytes) {
    return read(bytes, 0);
  }

  /** The same of the text from an offset on. */
  public static @Nullable Object read(byte[] bytes, int offset) {
    return read(bytes, offset, bytes.length - offset, json -> Optional.ofNullable(json.value()))
        .orElse(null);
  }

  /** The value of a text that is stored as it is, and must hence be JSON to every reader. */
  public static @Nullable Object readStrictly(CharSequence text) {
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    return read(STRICT, bytes, 0, bytes.length, json -> Optional.ofNullable(json.value()))
        .orElse(null);
  }

  /** The object or array that a string holds; null if it holds none. */
  public static @Nullable Object embedded(CharSequence text) {
    String json = text.toString().strip();
    try {
      return json.startsWith("{") || json.startsWith("[")
          ? read(json.getBytes(StandardCharsets.UTF_8))
          : null;
    } catch (VicinalException notJson) {
      return null;
    }
  }

  static <T> T read(byte[] bytes, int offset, int length, Reading<T> reading) {
    return read(JSON, bytes, offset, length, reading);
  }

  private static <T> T read(
      JsonFactory factory, byte[] bytes, int offset, int length, Reading<T> reading) {
    try (JsonParser parser = factory.createParser(bytes, offset, length)) {
      if (parser.nextToken() == null) {
        throw Refusal.of("an empty text; expected JSON");
      }
      T value = reading.from(new JsonValues(bytes, offset, parser));
      if (parser.nextToken() != null) {
        throw Refusal.of("more than one JSON value; expected one");
      }
      return value;
    } catch (JsonProcessingException e) {
      JsonLocation place = e.getLocation();
      String at = place == null ? "" : " at byte " + place.getByteOffset();
      String problem = PARSER_DETAIL.matcher(e.getOriginalMessage()).replaceFirst("");
      throw Refusal.of("malformed JSON" + at + ": " + problem);
    } catch (IOException | NumberFormatException e) {
      throw Refusal.of("malformed JSON: " + e.getMessage());
    }
  }

  /** A plain value as JSON; what JSON lacks is a string, as in the REST API. */
  public static String write(Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(text)) {
      write(generator, value);
    } catch (IOException e) {
      throw Refusal.of("cannot be written as JSON: " + e.getMessage());
    }
    return text.toString();
  }

  List<@Nullable Object> elements() throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value());
    }
    return elements;
  }

  /** Each rounded once, from its digits. */
  float[] floats(int size) throws IOException {
    float[] floats = new float[size];
    for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
      floats[i] =
          parser.currentToken().isNumeric()
              ? parser.getFloatValue()
              : PlainValues.component(i, value());
    }
    return floats;
  }

  private @Nullable Object value() throws IOException {
    if (++values > PlainValues.MAX_VALUES) {
      throw Refusal.of("too many values; expected at most " + PlainValues.MAX_VALUES);
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> object();
      case START_ARRAY -> array();
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> parser.getNumberValue();
      case VALUE_NUMBER_FLOAT ->
          parser.isNaN() ? (Object) parser.getDoubleValue() : parser.getDecimalValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      case VALUE_NULL -> null;
      default -> throw new IllegalStateException("no value starts with " + parser.currentToken());
    };
  }

  private Map<String, @Nullable Object> object() throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      fields.put(name, value());
    }
    return fields;
  }

  private JsonArray array() throws IOException {
    int start = (int) parser.currentTokenLocation().getByteOffset();
    float[] floats = roomForNumbers(offset + start + 1);
    int size = 0;
    for (; parser.nextToken() != JsonToken.END_ARRAY; size++) {
      if (floats != null && parser.currentToken().isNumeric()) {
        floats[size] = parser.getFloatValue();
      } else {
        floats = null;
        parser.skipChildren();
      }
    }
    int end = (int) parser.currentLocation().getByteOffset();
    return new JsonArray(bytes, offset + start, end - start, size, size == 0 ? null : floats);
  }

  /**
   * A float for each element of the array that begins there; null if it holds text or structure.
   */
  private float @Nullable [] roomForNumbers(int from) {
    int commas = 0;
    for (int i = from; i < bytes.length; i++) {
      byte next = bytes[i];
      if (next >= '[' || next == '"') {
        if (next == ']') {
          return new float[commas + 1];
        }
        if (next != 'e') {
          return null;
        }
      }
      commas += next == ',' ? 1 : 0;
    }
    return null;
  }

  private static void write(JsonGenerator generator, @Nullable Object value) throws IOException {
    ByteBuffer bytes = PlainValues.bytes(value);
    if (value instanceof JsonArray array && !array.mayHoldNonFinite()) {
      generator.writeRawValue(array.text());
    } else if (value instanceof Map<?, ?> fields) {
      generator.writeStartObject();
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        generator.writeFieldName(String.valueOf(field.getKey()));
        write(generator, field.getValue());
      }
      generator.writeEndObject();
    } else if (bytes != null) {
      generator.writeBinary(PlainValues.copy(bytes));
    } else if (value == null || value instanceof Number || value instanceof Boolean) {
      generator.writeObject(value);
    } else {
      writeArrayOrText(generator, value);
    }
  }

  private static void writeArrayOrText(JsonGenerator generator, Object value) throws IOException {
    List<?> elements = PlainValues.elements(value);
    if (elements == null) {
      generator.writeString(value.toString());
      return;
    }
    generator.writeStartArray();
    for (Object element : elements) {
      write(generator, element);
    }
    generator.writeEndArray();
  }
}
