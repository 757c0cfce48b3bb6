package io.vicinal.protocol.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.size.HeapSize;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;

/**
 * Reads one JSON value as a tree, token by token, and charges each to a meter before the next is
 * read. The vectors of a request become arrays of floats; all other numbers stay exact.
 *
 * <p>The charges are for a node and for the value that is later decoded from it. For one thread.
 */
final class TreeReader {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private static final int OBJECT_BYTES = 256;
  private static final int KEY_BYTES = 96;
  private static final int ARRAY_BYTES = 160;
  private static final int SCALAR_BYTES = 48;
  private static final int DECIMAL_BYTES = 112;
  private static final int COMPONENT_BYTES = 2 * Float.BYTES;

  private static final int LONG_KEY = 64;

  /** For each character beyond: the parser copies all keys that it knows for every 16 KiB more. */
  private static final long LONG_KEY_BYTES = 32;

  /** The parser has a string in chunks of chars and in a builder before it is one. */
  private static final int COPIES_OF_TEXT = 4;

  /** Charges are passed on to the meter in sums of about so many bytes. */
  private static final int CHARGE_BYTES = 8 << 10;

  /** What a value is, as far as the keys that lead to it tell. */
  enum Place {
    /** A request, or a part of one that may have vectors below it. */
    REQUEST,
    /** An array or object of vectors. */
    VECTORS,
    /** An array here is a vector, an object a sparse one. */
    VECTOR,
    /** Attributes, ids and options. */
    EXACT;

    Place ofElement() {
      return switch (this) {
        case VECTORS -> VECTOR;
        case REQUEST -> REQUEST;
        case VECTOR, EXACT -> EXACT;
      };
    }

    Place ofKey(String key) {
      return switch (this) {
        case VECTORS -> VECTOR;
        case VECTOR -> key.equals("values") ? VECTOR : EXACT;
        case EXACT -> EXACT;
        case REQUEST ->
            switch (key) {
              case "vector", "sparse" -> VECTOR;
              case "vectors", "positive", "negative" -> VECTORS;
              case "records", "changes", "upsert", "patch" -> REQUEST;
              case "nearest", "fused", "search", "branches", "recommend" -> REQUEST;
              default -> EXACT;
            };
      };
    }
  }

  private final RequestMeter meter = RequestMeter.current();
  private float[] components = new float[0];
  private long uncharged;

  /** Bytes of input that the present string has taken; -1 between strings. */
  private long textBytes = -1;

  private long longestText;

  /** The input for the parser, through which a long string is charged while it is read. */
  InputStream watch(InputStream input) {
    return new FilterInputStream(input) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int read = in.read(buffer, offset, length);
        if (textBytes >= 0 && read > 0) {
          textBytes += read;
          charge(COPIES_OF_TEXT * Math.max(0, textBytes - longestText));
          longestText = Math.max(longestText, textBytes);
        }
        return read;
      }
    };
  }

  /** The value that begins at the parser's present token. */
  JsonNode read(JsonParser parser, Place place) throws IOException {
    JsonNode tree = value(parser, place);
    meter.take(uncharged);
    meter.giveBack(COPIES_OF_TEXT * longestText);
    return tree;
  }

  private JsonNode value(JsonParser parser, Place place) throws IOException {
    JsonToken token = Objects.requireNonNull(parser.currentToken());
    if (token == JsonToken.START_OBJECT) {
      return object(parser, place);
    }
    if (token == JsonToken.START_ARRAY) {
      charge(ARRAY_BYTES);
      parser.nextToken();
      return place == Place.VECTOR ? vector(parser) : array(parser, NODES.arrayNode(), place);
    }
    charge(SCALAR_BYTES);
    return switch (token) {
      case VALUE_STRING -> text(parser);
      case VALUE_NUMBER_INT -> integer(parser);
      case VALUE_NUMBER_FLOAT -> decimal(parser);
      case VALUE_NULL -> NODES.nullNode();
      default -> NODES.booleanNode(parser.getBooleanValue());
    };
  }

  private ObjectNode object(JsonParser parser, Place place) throws IOException {
    charge(OBJECT_BYTES);
    ObjectNode object = NODES.objectNode();
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      charge(KEY_BYTES + key.length() + LONG_KEY_BYTES * Math.max(0, key.length() - LONG_KEY));
      parser.nextToken();
      object.set(key, value(parser, place.ofKey(key)));
    }
    return object;
  }

  /** Adds the elements from the present token on. */
  private ArrayNode array(JsonParser parser, ArrayNode array, Place place) throws IOException {
    for (; parser.currentToken() != JsonToken.END_ARRAY; parser.nextToken()) {
      array.add(value(parser, place.ofElement()));
    }
    return array;
  }

  /** An array with anything but finite floats stays a tree, so that an error can show it. */
  private ArrayNode vector(JsonParser parser) throws IOException {
    int size = 0;
    for (JsonToken token = parser.currentToken();
        token != JsonToken.END_ARRAY;
        token = parser.nextToken()) {
      float component = token.isNumeric() ? nearestFloat(parser) : Float.NaN;
      if (!Float.isFinite(component)) {
        charge((long) SCALAR_BYTES * size);
        ArrayNode before = NODES.arrayNode().addAll(new VectorNode(components, size));
        return array(parser, before, Place.EXACT);
      }
      if (size == components.length) {
        int grown = Math.max(16, 2 * size);
        charge((long) Float.BYTES * grown);
        components = Arrays.copyOf(components, grown);
      }
      components[size++] = component;
    }
    charge((long) COMPONENT_BYTES * size);
    return new VectorNode(components, size);
  }

  /** From the text: once the parser has rounded a number, it gives no exact value of it. */
  private static float nearestFloat(JsonParser parser) throws IOException {
    return NumberInput.parseFloat(
        parser.getTextCharacters(), parser.getTextOffset(), parser.getTextLength(), true);
  }

  private JsonNode text(JsonParser parser) throws IOException {
    textBytes = 0;
    String text = parser.getText();
    textBytes = -1;
    charge(HeapSize.ofValue(text));
    return NODES.textNode(text);
  }

  private JsonNode integer(JsonParser parser) throws IOException {
    return switch (parser.getNumberType()) {
      case INT -> NODES.numberNode(parser.getIntValue());
      case LONG -> NODES.numberNode(parser.getLongValue());
      default -> {
        charge(DECIMAL_BYTES + parser.getTextLength());
        yield NODES.numberNode(parser.getBigIntegerValue());
      }
    };
  }

  private JsonNode decimal(JsonParser parser) throws IOException {
    charge(DECIMAL_BYTES + parser.getTextLength());
    return DecimalNode.valueOf(parser.getDecimalValue());
  }

  private void charge(long bytes) {
    uncharged += bytes;
    if (uncharged >= CHARGE_BYTES) {
      meter.take(uncharged);
      uncharged = 0;
    }
  }
}
