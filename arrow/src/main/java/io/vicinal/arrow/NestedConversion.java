package io.vicinal.arrow;

import static io.vicinal.arrow.ValueConversion.refusal;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lists, maps and structs of {@link ValueConversion}. */
final class NestedConversion {
  /** Converts what is inside of a value. */
  private interface Inner {
    @Nullable Object convert(AttributeType type, Object value, ScalarConverter scalars);
  }

  private final Inner inner;
  private final ScalarConverter scalars;

  private NestedConversion(Inner inner, ScalarConverter scalars) {
    this.inner = inner;
    this.scalars = scalars;
  }

  static boolean isNested(AttributeType type) {
    return type instanceof AttributeType.Array
        || type instanceof AttributeType.Map
        || type instanceof AttributeType.Struct;
  }

  static @Nullable Object convert(AttributeType type, Object value, ScalarConverter scalars) {
    if (value instanceof CharSequence || value instanceof JsonText) {
      return new JsonText(value.toString()).to(type);
    }
    return new NestedConversion(ValueConversion::convert, scalars).apply(type, value);
  }

  /** Of what {@link JsonText#parse} returns. */
  static Object convertParsed(AttributeType type, Object value, ScalarConverter scalars) {
    return new NestedConversion(JsonText::convert, scalars).apply(type, value);
  }

  private Object apply(AttributeType type, Object value) {
    if (type instanceof AttributeType.Array array && value instanceof List<?> elements) {
      return list(array, elements);
    }
    if (type instanceof AttributeType.Map map && value instanceof Map<?, ?> entries) {
      return map(map, entries.entrySet());
    }
    if (type instanceof AttributeType.Map map && value instanceof List<?> entries) {
      return map(map, entries);
    }
    if (type instanceof AttributeType.Struct struct && value instanceof Map<?, ?> fields) {
      return struct(struct, fields);
    }
    throw refusal(value, ValueConversion.expected(type));
  }

  private List<?> list(AttributeType.Array type, List<?> elements) {
    List<@Nullable Object> list = new ArrayList<>(elements.size());
    for (Object element : elements) {
      list.add(
          slot(
              type.element(),
              type.nullableElements(),
              element,
              scalars,
              () -> "element " + list.size()));
    }
    return Collections.unmodifiableList(list);
  }

  private Map<?, ?> map(AttributeType.Map type, Iterable<?> entries) {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (Object entry : entries) {
      List<?> pair = pair(entry);
      Object key = slot(type.key(), false, pair.get(0), ScalarConverter.REQUEST, () -> "a key");
      if (map.containsKey(key)) {
        throw refusal(pair.get(0), "each key of a map once");
      }
      Supplier<String> place = () -> "key " + ValueConversion.show(key);
      map.put(key, slot(type.value(), type.nullableValues(), pair.get(1), scalars, place));
    }
    return Collections.unmodifiableMap(map);
  }

  /** Polars has no maps, and makes lists of structs of them. */
  static List<?> pair(@Nullable Object entry) {
    if (entry instanceof Map.Entry<?, ?> pair) {
      return Arrays.asList(pair.getKey(), pair.getValue());
    }
    if (entry instanceof Map<?, ?> pair
        && pair.size() == 2
        && pair.containsKey("key")
        && pair.containsKey("value")) {
      return Arrays.asList(pair.get("key"), pair.get("value"));
    }
    if (entry instanceof List<?> pair && pair.size() == 2) {
      return pair;
    }
    throw refusal(entry, "an entry of a map: a key and a value");
  }

  private Map<?, ?> struct(AttributeType.Struct type, Map<?, ?> given) {
    List<String> names = type.fields().stream().map(AttributeType.Struct.Field::name).toList();
    Map<String, @Nullable Object> named = new LinkedHashMap<>();
    given.forEach((key, value) -> {
      String name = ColumnNames.match(String.valueOf(key), names).orElse(null);
      if (value != null && (name == null || named.put(name, value) != null)) {
        throw refusal(key, "one of the fields " + names + ", each once");
      }
    });
    Map<String, Object> fields = new LinkedHashMap<>();
    for (AttributeType.Struct.Field field : type.fields()) {
      Supplier<String> place = () -> "field '" + field.name() + "'";
      Object value = slot(field.type(), field.nullable(), named.get(field.name()), scalars, place);
      if (value != null) {
        fields.put(field.name(), value);
      }
    }
    return Collections.unmodifiableMap(fields);
  }

  private @Nullable Object slot(
      AttributeType type,
      boolean nullable,
      @Nullable Object value,
      ScalarConverter converter,
      Supplier<String> place) {
    if (value == null && !nullable && type == ScalarType.JSON) {
      return "null";
    }
    try {
      Object converted = value == null ? null : inner.convert(type, value, converter);
      if (converted == null && !nullable) {
        throw refusal(value, TypeText.format(type) + " that is not null");
      }
      return converted;
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), place.get() + ": " + e.getMessage(), e);
    }
  }
}
