package io.vicinal.tools.load;

import io.vicinal.api.AttributeType;
import io.vicinal.api.Variant;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.arrow.JsonText;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.arrow.Variants;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields of structs that no value of some files names. It reads values, because CSV has
 * no nested types, and JSON may leave out a null field in some rows. For one thread.
 */
final class StructFields {
  private final Map<String, Boolean> isNamed = new LinkedHashMap<>();

  /** Whether a type is a struct or holds one. */
  static boolean areIn(AttributeType type) {
    if (type instanceof AttributeType.Map map) {
      return areIn(map.key()) || areIn(map.value());
    }
    return type instanceof AttributeType.Array array
        ? areIn(array.element())
        : type instanceof AttributeType.Struct;
  }

  /** Adds an unpacked value that converts to its type. */
  void add(String path, AttributeType type, @Nullable Object value) {
    if (value == null || !areIn(type)) {
      return;
    }
    if (value instanceof CharSequence || value instanceof JsonText) {
      add(path, type, new JsonText(value.toString()).parse());
    } else if (value instanceof Variant variant) {
      add(path, type, Variants.decode(variant));
    } else if (type instanceof AttributeType.Array array && value instanceof List<?> elements) {
      elements.forEach(element -> add(path, array.element(), element));
    } else if (type instanceof AttributeType.Map map && value instanceof Map<?, ?> entries) {
      entries.entrySet().forEach(entry -> addEntry(path, map, entry));
    } else if (type instanceof AttributeType.Map map && value instanceof List<?> entries) {
      entries.forEach(entry -> addEntry(path, map, entry));
    } else if (type instanceof AttributeType.Struct struct && value instanceof Map<?, ?> fields) {
      addStruct(path, struct, fields);
    }
  }

  private void addEntry(String path, AttributeType.Map type, Object entry) {
    List<?> pair = ValueConversion.mapEntry(entry);
    add(path + ".key", type.key(), pair.get(0));
    add(path + ".value", type.value(), pair.get(1));
  }

  private void addStruct(String path, AttributeType.Struct type, Map<?, ?> given) {
    List<String> names = type.fields().stream().map(AttributeType.Struct.Field::name).toList();
    names.forEach(name -> isNamed.putIfAbsent(path + "." + name, false));
    for (Map.Entry<?, ?> field : given.entrySet()) {
      ColumnNames.match(String.valueOf(field.getKey()), names)
          .ifPresent(name -> {
            isNamed.put(path + "." + name, true);
            add(path + "." + name, type.fields().get(names.indexOf(name)).type(), field.getValue());
          });
    }
  }

  /** The paths of the fields that all added values of their struct lack. */
  List<String> lacking() {
    return isNamed.entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }
}
