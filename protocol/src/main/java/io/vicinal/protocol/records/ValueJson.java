package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Variant;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.arrow.JsonText;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.protocol.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Attribute values in JSON, as {@link JsonText} has them. A struct is an object without its null
 * fields. A map whose keys have no text is an array of {@code {"key": …, "value": …}}.
 *
 * <p>{@code json} and variant attributes are the JSON value that they hold, where null is the same
 * as absent. Neither is checked when it is written as a column. So that no record stops others from
 * being read, what {@link Json} does not read is shown as a string, and a variant that is none as
 * its two parts.
 */
public final class ValueJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private ValueJson() {}

  /** A value as one line of JSON. */
  public static JsonText text(AttributeType type, Object value) {
    return new JsonText(encode(type, value).toString());
  }

  public static JsonNode encode(AttributeType type, @Nullable Object value) {
    if (value == null) {
      return NODES.nullNode();
    }
    if (type instanceof AttributeType.Array array) {
      ArrayNode json = NODES.arrayNode();
      ((List<?>) value).forEach(element -> json.add(encode(array.element(), element)));
      return json;
    }
    if (type instanceof AttributeType.Map map) {
      return map(map, (Map<?, ?>) value);
    }
    if (type instanceof AttributeType.Struct struct) {
      return struct(struct, (Map<?, ?>) value);
    }
    return type == ScalarType.JSON ? tree((String) value) : scalar(value);
  }

  /** A value that is not null, converted where nothing is lost. */
  public static Object decode(AttributeType type, JsonNode json, String place) {
    Object value;
    try {
      value = JsonText.convert(type, plain(json));
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), place + ": " + e.getMessage(), e);
    }
    if (value == null) {
      throw Invalid.record(
          place + ": " + Json.show(json) + "; expected " + ValueConversion.expected(type));
    }
    return value;
  }

  private static JsonNode map(AttributeType.Map type, Map<?, ?> entries) {
    if (type.key().isOrdered() || type.key() == ScalarType.BINARY) {
      ObjectNode json = NODES.objectNode();
      entries.forEach((key, value) -> json.set(JsonText.plain(key), encode(type.value(), value)));
      return json;
    }
    ArrayNode json = NODES.arrayNode();
    entries.forEach((key, value) ->
        json.addObject()
            .<ObjectNode>set("key", encode(type.key(), key))
            .set("value", encode(type.value(), value)));
    return json;
  }

  private static JsonNode struct(AttributeType.Struct type, Map<?, ?> fields) {
    ObjectNode json = NODES.objectNode();
    for (AttributeType.Struct.Field field : type.fields()) {
      if (fields.get(field.name()) != null) {
        json.set(field.name(), encode(field.type(), fields.get(field.name())));
      }
    }
    return json;
  }

  private static JsonNode scalar(Object value) {
    if (value instanceof Boolean truth) {
      return NODES.booleanNode(truth);
    }
    if (value instanceof Variant variant) {
      return variant(variant);
    }
    return value instanceof Number number && Double.isFinite(number.doubleValue())
        ? number(number)
        : NODES.textNode(JsonText.plain(value));
  }

  private static JsonNode number(Number number) {
    if (number instanceof BigDecimal decimal) {
      return DecimalNode.valueOf(decimal);
    }
    if (number instanceof Double || number instanceof Float) {
      return number instanceof Float single
          ? NODES.numberNode(single)
          : NODES.numberNode(number.doubleValue());
    }
    return number instanceof Long wide
        ? NODES.numberNode(wide)
        : NODES.numberNode(number.intValue());
  }

  private static JsonNode variant(Variant variant) {
    String text;
    try {
      text = JsonText.of(variant).text();
    } catch (VicinalException malformed) {
      return NODES
          .objectNode()
          .put("metadata", JsonText.plain(variant.metadata()))
          .put("value", JsonText.plain(variant.value()));
    }
    return tree(text);
  }

  private static JsonNode tree(String text) {
    return Json.tree(text).orElseGet(() -> NODES.textNode(text));
  }

  private static @Nullable Object plain(JsonNode json) {
    return switch (json.getNodeType()) {
      case NULL, MISSING -> null;
      case BOOLEAN -> json.booleanValue();
      case NUMBER ->
          json.isIntegralNumber() && json.canConvertToLong()
              ? (Object) json.longValue()
              : json.numberValue();
      case STRING, BINARY, POJO -> json.asText();
      case ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>(json.size());
        json.forEach(element -> elements.add(plain(element)));
        yield elements;
      }
      case OBJECT -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        json.properties().forEach(field -> fields.put(field.getKey(), plain(field.getValue())));
        yield fields;
      }
    };
  }
}
