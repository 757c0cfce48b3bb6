package io.vicinal.stores;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes and reads strings, numbers, booleans, null, lists and maps as JSON text. */
public final class PlainJson {
  private static final JsonFactory JSON = new JsonFactory();

  /** The digits that Java or Python print for a double. A longer fraction is a decimal. */
  private static final int DIGITS_OF_DOUBLE = 17;

  private PlainJson() {}

  /** Returns the JSON text of a value from the metadata of a {@link Hit}. */
  public static String write(@Nullable Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
    if (value instanceof Map<?, ?> map) {
      out.writeStartObject();
      for (Map.Entry<?, ?> field : map.entrySet()) {
        out.writeFieldName(field.getKey().toString());
        write(field.getValue(), out);
      }
      out.writeEndObject();
    } else if (value instanceof List<?> list) {
      out.writeStartArray();
      for (Object element : list) {
        write(element, out);
      }
      out.writeEndArray();
    } else {
      out.writeObject(value);
    }
  }

  /** Reads the value of a {@code json} column, which the node has validated. */
  static @Nullable Object read(String text) {
    try {
      return parse(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the elements if the text is a JSON array, and is empty for any other text. */
  static Optional<List<?>> array(String text) {
    if (!text.stripLeading().startsWith("[")) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable((List<?>) parse(text));
    } catch (IOException notJson) {
      // A text such as "[draft] report".
      return Optional.empty();
    }
  }

  private static @Nullable Object parse(String text) throws IOException {
    try (JsonParser in = JSON.createParser(text)) {
      Object value = value(in.nextToken(), in);
      if (in.nextToken() != null) {
        throw new JsonParseException(in, "more than one JSON value");
      }
      return value;
    }
  }

  private static @Nullable Object value(JsonToken token, JsonParser in) throws IOException {
    return switch (token) {
      case START_OBJECT -> fields(in);
      case START_ARRAY -> elements(in);
      case VALUE_STRING -> in.getText();
      case VALUE_NUMBER_INT -> in.getNumberValue();
      case VALUE_NUMBER_FLOAT -> fraction(in.getText());
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      case VALUE_NULL -> null;
      default -> throw new JsonParseException(in, "found " + token + "; expected a value");
    };
  }

  private static Map<String, Object> fields(JsonParser in) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      map.put(name, value(in.nextToken(), in));
    }
    return map;
  }

  private static List<Object> elements(JsonParser in) throws IOException {
    List<Object> list = new ArrayList<>();
    for (JsonToken next = in.nextToken(); next != JsonToken.END_ARRAY; next = in.nextToken()) {
      list.add(value(next, in));
    }
    return list;
  }

  /** A Double, unless that would lose digits. */
  private static Number fraction(String text) {
    Double near = Double.valueOf(text);
    BigDecimal exact = new BigDecimal(text);
    boolean isInRange = Double.isFinite(near) && (near != 0 || exact.signum() == 0);
    boolean isShort = exact.precision() <= DIGITS_OF_DOUBLE || near.toString().equals(text);
    if (isInRange && isShort) {
      return near;
    }
    return exact;
  }
}
