package io.vicinal.core.filter;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vicinal.api.filter.DecimalLiteral;
import io.vicinal.api.filter.JsonStrings;
import io.vicinal.core.attribute.SortKeys;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;

/**
 * The values at a path inside the JSON documents of a column. A missing key, a JSON null, a text
 * that is no JSON, and a value of another type than the literal all count as null.
 */
final class JsonValues implements FieldValues {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** A test parses the document. */
  private static final int TEST_COST = 512;

  private final VarCharVector documents;
  private final List<String> path;

  JsonValues(FieldVector documents, List<String> path) {
    this.documents = (VarCharVector) documents;
    this.path = path;
  }

  @Override
  public boolean isNull(int row) {
    return value(row).isMissingNode();
  }

  @Override
  public IntPredicate test(IntPredicate onOrder, Object literal) {
    return row -> {
      OptionalInt order = order(value(row), literal);
      return order.isPresent() && onOrder.test(order.getAsInt());
    };
  }

  @Override
  public IntPredicate isIn(List<Object> literals, boolean wanted) {
    return row -> {
      JsonNode value = value(row);
      boolean comparable = true;
      boolean found = false;
      for (Object literal : literals) {
        OptionalInt order = order(value, literal);
        comparable &= order.isPresent();
        found |= order.isPresent() && order.getAsInt() == 0;
      }
      // As a chain of OR: false only if each comparison is.
      return wanted ? found : comparable && !found;
    };
  }

  @Override
  public IntPredicate startsWith(String prefix, boolean wanted) {
    return where(JsonNode::isTextual, value -> value.textValue().startsWith(prefix) == wanted);
  }

  @Override
  public IntPredicate testText(Predicate<String> test) {
    return where(JsonNode::isTextual, value -> test.test(value.textValue()));
  }

  @Override
  public IntPredicate contains(Object literal, boolean wanted) {
    return where(
        JsonNode::isArray,
        array -> {
          boolean found = false;
          for (JsonNode element : array) {
            OptionalInt order = order(element, literal);
            found |= order.isPresent() && order.getAsInt() == 0;
          }
          return found == wanted;
        });
  }

  @Override
  public int testCost() {
    return TEST_COST;
  }

  @Override
  public byte[] sortKey(int row) {
    JsonNode value = value(row);
    return value.isMissingNode()
        ? SortKeys.ofNull()
        : comparedKey(value).orElseGet(SortKeys::ofUnordered);
  }

  @Override
  public void elementKeys(int row, Consumer<byte[]> keys) {
    JsonNode value = value(row);
    if (value.isArray()) {
      value.forEach(element -> comparedKey(element).ifPresent(keys));
    }
  }

  @Override
  public Optional<byte[]> literalKey(Object literal) {
    if (literal instanceof String text) {
      return Optional.of(SortKeys.ofJsonText(text));
    } else if (literal instanceof Boolean truth) {
      return Optional.of(SortKeys.ofBoolean(truth));
    } else if (literal instanceof Long integer) {
      return Optional.of(SortKeys.ofJsonNumber(integer));
    }
    // A decimal is exact beside integers and rounded beside floats: it has no one place.
    return literal instanceof Double number
        ? Optional.of(SortKeys.ofJsonFloat(number))
        : Optional.empty();
  }

  private static Optional<byte[]> comparedKey(JsonNode value) {
    if (value.isTextual()) {
      return Optional.of(SortKeys.ofJsonText(value.textValue()));
    } else if (value.isBoolean()) {
      return Optional.of(SortKeys.ofBoolean(value.booleanValue()));
    } else if (isInt64(value)) {
      return Optional.of(SortKeys.ofJsonNumber(value.longValue()));
    }
    return value.isNumber()
        ? Optional.of(SortKeys.ofJsonFloat(value.doubleValue()))
        : Optional.empty();
  }

  private static boolean isInt64(JsonNode value) {
    return value.isIntegralNumber() && value.canConvertToLong();
  }

  private IntPredicate where(Predicate<JsonNode> type, Predicate<JsonNode> test) {
    return row -> {
      JsonNode value = value(row);
      return type.test(value) && test.test(value);
    };
  }

  /** The value, or the missing node where it counts as null. */
  private JsonNode value(int row) {
    JsonNode missing = JSON.missingNode();
    if (documents.isNull(row)) {
      return missing;
    }
    JsonNode node;
    try {
      node = JSON.readTree(new String(documents.get(row), StandardCharsets.UTF_8));
    } catch (JsonProcessingException e) {
      // Documents are not checked when they are written: what is no JSON has no values.
      return missing;
    }
    for (String key : path) {
      node = node.path(key);
    }
    return node.isNull() ? missing : node;
  }

  private static OptionalInt order(JsonNode value, Object literal) {
    if (value.isTextual()) {
      return JsonStrings.compare(value.textValue(), literal);
    }
    if (value.isNumber() && literal instanceof DecimalLiteral decimal) {
      return OptionalInt.of(
          isInt64(value)
              ? value.decimalValue().compareTo(decimal.value())
              : Double.compare(value.doubleValue() + 0.0, decimal.value().doubleValue() + 0.0));
    }
    if (value.isBoolean() && literal instanceof Boolean truth) {
      return OptionalInt.of(Boolean.compare(value.booleanValue(), truth));
    }
    if (value.isNumber() && literal instanceof Number number) {
      return OptionalInt.of(compareNumbers(value, number));
    }
    return OptionalInt.empty();
  }

  /** By exact value; what is no int64 in the document counts as the nearest float64. */
  private static int compareNumbers(JsonNode value, Number literal) {
    if (isInt64(value)) {
      return BigDecimal.valueOf(value.longValue()).compareTo(exact(literal));
    }
    double number = value.doubleValue();
    // A literal that is exact is rounded as the document is: the same text is the same number.
    BigDecimal other =
        literal instanceof BigDecimal ? new BigDecimal(literal.doubleValue()) : exact(literal);
    return Double.isInfinite(number)
        ? Double.compare(number, 0)
        : new BigDecimal(number).compareTo(other);
  }

  private static BigDecimal exact(Number literal) {
    if (literal instanceof BigDecimal decimal) {
      return decimal;
    }
    return literal instanceof Double
        ? new BigDecimal(literal.doubleValue())
        : BigDecimal.valueOf(literal.longValue());
  }
}
