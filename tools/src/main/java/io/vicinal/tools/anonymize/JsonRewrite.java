package io.vicinal.tools.anonymize;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Variant;
import io.vicinal.arrow.JsonText;
import io.vicinal.tools.anonymize.ValuePath.Step;
import java.math.BigDecimal;
import java.util.Map;

/**
 * Takes one rule along its path through JSON, or a variant as JSON, whose values tell their types.
 *
 * @param onMatch runs for each value that the path leads to
 */
record JsonRewrite(Rule rule, Runnable onMatch) {
  /** Numbers keep their digits. Of a repeated key only the last value is read, and written. */
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final AttributeType NUMBER = new AttributeType.Decimal(38, 0);

  /** The digits of 1e999999999 would fill the memory. */
  private static final int MOST_EXPONENT = 1000;

  String apply(Object value, ValuePath path) {
    String text = value instanceof Variant variant ? JsonText.of(variant).text() : (String) value;
    try {
      return rewrite(JSON.readValue(text, JsonNode.class), path).toString();
    } catch (JsonProcessingException e) {
      // The parser's message quotes the value.
      throw rule.invalid("a value that is not JSON; repair it, or drop the column");
    }
  }

  private JsonNode rewrite(JsonNode json, ValuePath path) {
    if (path.isEmpty()) {
      onMatch.run();
    }
    if (json.isArray()) {
      ArrayNode copy = JSON.createArrayNode();
      json.forEach(element -> copy.add(rewrite(element, path)));
      return copy;
    }
    if (json.isObject()) {
      return rewriteObject(json, path);
    }
    return path.isEmpty() && !json.isNull() ? rewriteScalar(json) : json;
  }

  private JsonNode rewriteObject(JsonNode json, ValuePath path) {
    ObjectNode copy = JSON.createObjectNode();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      String key = entry.getKey();
      if (path.first().equals(Step.KEYS)) {
        copy.set(rewrite(TextNode.valueOf(key), ValuePath.HERE).asText(), entry.getValue());
      } else if (!path.first().matches(key)) {
        copy.set(key, entry.getValue());
      } else if (rule.drops() && path.rest().isEmpty()) {
        onMatch.run();
      } else {
        copy.set(key, rewrite(entry.getValue(), path.rest()));
      }
    }
    return copy;
  }

  private JsonNode rewriteScalar(JsonNode json) {
    if (!json.isNumber()) {
      return text(json.isBoolean() ? ScalarType.BOOLEAN : ScalarType.STRING, json.asText());
    }
    BigDecimal number = json.decimalValue();
    if (number.scale() > MOST_EXPONENT || number.scale() < -MOST_EXPONENT) {
      throw rule.invalid("a number whose exponent is beyond " + MOST_EXPONENT + "; drop it");
    }
    return rule.treatment() instanceof Generalization.Width width
        ? DecimalNode.valueOf(new BigDecimal(width.floor(number).toPlainString()))
        : text(NUMBER, number);
  }

  private JsonNode text(AttributeType type, Object value) {
    return TextNode.valueOf((String) rule.ofScalar(type).function().apply(value));
  }
}
