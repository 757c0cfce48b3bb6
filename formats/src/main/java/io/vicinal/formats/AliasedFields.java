package io.vicinal.formats;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.schema.ColumnIds;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the fields of a row, and of its structs, the names that the decoder's schema has. */
final class AliasedFields {
  private final Map<String, AttributeType> columns = new HashMap<>();
  private final Set<String> columnNames;
  private final ColumnAliases aliases;

  /** Columns that keep their own name beside a renamed source, with that source. */
  private final Map<String, String> secondSources;

  /** The fields that options name, which mean what those say. */
  private final Set<String> claimed = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  AliasedFields(FormatOptions options, CollectionSchema schema, ColumnAliases aliases) {
    this.aliases = aliases;
    this.secondSources = options.secondSources;
    this.columnNames = Set.copyOf(schema.layout().order());
    schema.attributes().forEach(column -> columns.put(column.name(), column.type()));
    Stream.of(
            options.renames.keySet().stream(),
            options.idField.stream(),
            options.deleteField.stream())
        .flatMap(names -> names)
        .forEach(path -> claimed.addAll(List.of(path, path.split("[.\\[]", 2)[0])));
    claimed.addAll(options.ignoredFields);
  }

  Map<?, ?> rename(Map<?, ?> row) {
    Map<List<String>, Map<String, String>> all = aliases.byParent();
    Map<?, ?> named = row;
    if (!all.isEmpty()) {
      Map<String, String> unclaimed = new HashMap<>(all.getOrDefault(List.of(), Map.of()));
      unclaimed.keySet().removeIf(claimed::contains);
      named = inStructs(List.of(), rename(row, unclaimed, columnNames), columns, all);
    }
    return rename(named, secondSources, columnNames);
  }

  private static Map<?, ?> rename(Map<?, ?> fields, Map<String, String> aliases, Set<String> own) {
    if (aliases.isEmpty()) {
      return fields;
    }
    Set<String> known = new HashSet<>(own);
    known.addAll(aliases.keySet());
    known.addAll(aliases.values());
    FieldNames names = FieldNames.of(known);
    Map<Object, @Nullable Object> renamed = new LinkedHashMap<>();
    fields.forEach(
        (field, value) -> {
          String name = names.match(String.valueOf(field), fields);
          Object target =
              name != null && (aliases.containsKey(name) || aliases.containsValue(name))
                  ? aliases.getOrDefault(name, name)
                  : field;
          Object other = renamed.get(target);
          if (other != null && value != null && !Objects.deepEquals(other, value)) {
            throw Refusal.advising(
                "field %s and another name of its column have different values; expected one of"
                    + " them, or the other in %s",
                Refusal.show(field), Remedy.option(FormatOptions.IGNORE_FIELDS));
          }
          renamed.put(target, value == null ? other : value);
        });
    return renamed;
  }

  /** Renames within those values of some fields that hold a struct with aliases. */
  private static Map<?, ?> inStructs(
      List<String> parent,
      Map<?, ?> fields,
      Map<String, AttributeType> types,
      Map<List<String>, Map<String, String>> all) {
    Map<Object, @Nullable Object> renamed = new LinkedHashMap<>(fields);
    types.forEach(
        (name, type) -> {
          List<String> path = ColumnIds.child(parent, name);
          if (all.keySet().stream().anyMatch(each -> Collections.indexOfSubList(each, path) == 0)) {
            String field = FieldNames.find(name, fields);
            if (field != null) {
              renamed.put(field, inValue(path, type, fields.get(field), all));
            }
          }
        });
    return renamed;
  }

  /** A value that does not fit its type is left for the conversion to refuse. */
  private static @Nullable Object inValue(
      List<String> path,
      AttributeType type,
      @Nullable Object value,
      Map<List<String>, Map<String, String>> all) {
    if (type instanceof AttributeType.Struct struct && value instanceof Map<?, ?> fields) {
      Map<String, AttributeType> types = new HashMap<>();
      struct.fields().forEach(field -> types.put(field.name(), field.type()));
      Map<String, String> own = all.getOrDefault(path, Map.of());
      return inStructs(path, rename(fields, own, types.keySet()), types, all);
    }
    List<?> elements = PlainValues.elements(value);
    if (type instanceof AttributeType.Array array && elements != null) {
      return elements.stream().map(each -> inValue(path, array.element(), each, all)).toList();
    }
    List<PlainValues.Entry> entries =
        type instanceof AttributeType.Map ? PlainValues.entries(value) : null;
    if (type instanceof AttributeType.Map map && entries != null) {
      Map<@Nullable Object, @Nullable Object> renamed = new LinkedHashMap<>();
      entries.forEach(
          each -> renamed.put(each.key(), inValue(path, map.value(), each.value(), all)));
      return renamed.size() == entries.size() ? renamed : value;
    }
    return value;
  }
}
