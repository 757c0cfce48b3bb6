package io.vicinal.api.internal.search;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Grouping;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.FilterParser;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values that facets count and searches group by: those of an attribute, or those at a
 * path into it. A value from inside JSON is the canonical JSON text of a scalar.
 *
 * @param attribute the one to read
 * @param steps into structs and maps
 * @param keys then into a JSON document
 * @param type of the values
 */
public record ValuePath(
    Attribute attribute, List<String> steps, List<String> keys, AttributeType type) {
  /**
   * Resolves an attribute's name, or else a path as filters write it.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}
   */
  public static ValuePath of(CollectionSchema schema, String text) {
    boolean isName = !text.contains(".") || schema.findAttribute(text).isPresent();
    FieldReference field = isName ? FieldReference.of(text) : parse(text);
    Attribute attribute = schema.attribute(field.name());
    List<String> path = field.path();
    AttributeType type = attribute.type();
    int depth = 0;
    for (; depth < path.size() && type != ScalarType.JSON; depth++) {
      type = inside(type, path.get(depth), text);
    }
    return new ValuePath(attribute, path.subList(0, depth), path.subList(depth, path.size()), type);
  }

  private static FieldReference parse(String text) {
    try {
      return FilterParser.parseField(text);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_FILTER) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD,
          "Cannot find '" + text + "'; expected an attribute, or a path such as extra.\"my key\"",
          e);
    }
  }

  private static AttributeType inside(AttributeType type, String step, String text) {
    if (type instanceof AttributeType.Struct struct && struct.findField(step).isPresent()) {
      return struct.findField(step).orElseThrow().type();
    }
    if (type instanceof AttributeType.Map map
        && (map.key() == ScalarType.STRING || map.key() instanceof AttributeType.Text)) {
      return map.value();
    }
    throw new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        "Cannot follow the path '%s': %s has no '%s'".formatted(text, TypeText.format(type), step)
            + "; expected a field of a struct, or a key of json or of a map with string keys");
  }

  /** Whether it leads into a JSON document. */
  public boolean isInJson() {
    return !keys.isEmpty();
  }

  /** A column that can hold the values. */
  public Attribute column() {
    return steps.isEmpty() && keys.isEmpty()
        ? attribute
        : new Attribute(attribute.name(), type, true);
  }

  /** The group of a record whose attribute has that value; a JSON array or object has none. */
  public Optional<Object> group(@Nullable Object stored) {
    return Optional.ofNullable(find(stored))
        .filter(value -> !(value instanceof Collection))
        .map(this::canonical);
  }

  /** What a facet counts of such a record: the value, or the distinct elements of a list. */
  public Set<Object> facetValues(@Nullable Object stored) {
    Object value = find(stored);
    if (value instanceof Collection<?> elements) {
      return elements.stream()
          .filter(Objects::nonNull)
          .map(this::canonical)
          .collect(Collectors.toSet());
    }
    return value == null ? Set.of() : Set.of(canonical(value));
  }

  /** Restores the canonical text of a value that a JSON library has written anew. */
  public Object received(Object value) {
    return isInJson() ? canonical(scalar(value)) : value;
  }

  /** The Boolean, Long, Double or String of a value from inside JSON. */
  public static Object scalar(Object text) {
    return Objects.requireNonNull(JsonScalars.at((String) text, List.of()));
  }

  private @Nullable Object find(@Nullable Object stored) {
    Object value = stored;
    for (String step : steps) {
      value = value == null ? null : ((Map<?, ?>) value).get(step);
    }
    return value != null && isInJson() ? JsonScalars.at((String) value, keys) : value;
  }

  private Object canonical(Object value) {
    return isInJson() ? JsonScalars.text(value) : Grouping.valueOfGroup(value);
  }
}
