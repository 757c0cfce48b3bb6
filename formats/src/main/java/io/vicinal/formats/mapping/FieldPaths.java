package io.vicinal.formats.mapping;

import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lifts the nested values that options name by a path, such as {@code data[0].embedding}, into
 * top-level fields. Their siblings are lifted too, so that they are reported as unknown fields
 * instead of being dropped. A path can also lead into a JSON string, which is how a {@code jsonb}
 * column arrives.
 */
final class FieldPaths {
  private static final Pattern END_OF_ROOT = Pattern.compile("[.\\[]");
  private static final String EMPTY = "[]";

  /** The paths by what stands before each of their dots and brackets. */
  private final Map<String, List<String>> below = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final UnavailableValue unavailable;

  /**
   * For some names, of which any may be a path.
   *
   * @param whole the other fields that go to the collection
   */
  FieldPaths(Collection<String> names, Collection<String> whole, UnavailableValue unavailable) {
    this.unavailable = unavailable;
    taken.addAll(names);
    taken.addAll(whole);
    for (String name : names) {
      for (int i = 1; i < name.length(); i++) {
        if (name.charAt(i) == '.' || name.charAt(i) == '[') {
          below.computeIfAbsent(name.substring(0, i), parent -> new ArrayList<>()).add(name);
        }
      }
    }
  }

  boolean isEmpty() {
    return below.isEmpty();
  }

  /** Whether a path begins with that field. */
  boolean leadsInto(String field) {
    return below.containsKey(field);
  }

  /** Whether flattened fields have the field that a path begins in, whatever that holds. */
  static boolean hasRootOf(String path, Collection<?> flattened) {
    String root = root(path);
    return !root.equals(path)
        && flattened.stream().anyMatch(field -> root(String.valueOf(field)).equalsIgnoreCase(root));
  }

  private static String root(String path) {
    return END_OF_ROOT.split(path, 2)[0];
  }

  /** Whether a flattened field only shows that a path led into an empty object or array. */
  boolean marksEmpty(String field) {
    return field.endsWith(EMPTY) && leadsInto(field.substring(0, field.length() - EMPTY.length()));
  }

  /** Flattened fields, with null for each path that leads into a field and finds nothing. */
  Map<?, ?> withMissingAsNull(Map<?, ?> fields, Map<?, ?> flattened) {
    Map<Object, @Nullable Object> flat = new LinkedHashMap<>(flattened);
    for (Object parent : fields.keySet()) {
      for (String path : below.getOrDefault(String.valueOf(parent), List.of())) {
        if (FieldNames.find(path, flat) == null) {
          flat.put(path, null);
        }
      }
    }
    return flat;
  }

  /** The fields with the nested ones. A field whose own name has a dot goes before a path. */
  Map<?, ?> flatten(Map<?, ?> fields) {
    if (below.isEmpty()) {
      return fields;
    }
    Map<String, @Nullable Object> flat = new LinkedHashMap<>();
    fields.forEach((name, value) -> add(String.valueOf(name), value, Need.ALL, flat));
    fields.forEach((name, value) -> flat.replace(String.valueOf(name), value));
    return flat;
  }

  /** Which values below a parent become fields: of one that is taken whole, none is unknown. */
  private enum Need {
    ALL,
    TAKEN
  }

  private void add(
      String path, @Nullable Object value, Need need, Map<String, @Nullable Object> flat) {
    boolean isTaken = taken.contains(path);
    if (isTaken) {
      flat.put(path, value);
    }
    boolean opened =
        below.containsKey(path) && open(path, value, isTaken ? Need.TAKEN : need, flat);
    if (!opened && need == Need.ALL) {
      flat.put(path, value);
    }
  }

  /** Whether a path can lead into the value. What is null or unavailable is so in all its parts. */
  private boolean open(
      String path, @Nullable Object value, Need need, Map<String, @Nullable Object> flat) {
    if (value == null || unavailable.is(value)) {
      below.getOrDefault(path, List.of()).forEach(name -> flat.put(name, value));
      return true;
    }
    Object parent = value instanceof CharSequence text ? JsonValues.embedded(text) : value;
    if (parent instanceof Map<?, ?> inner ? inner.isEmpty() : PlainValues.size(parent) == 0) {
      flat.put(path + EMPTY, null);
      return true;
    }
    if (parent instanceof Map<?, ?> inner) {
      inner.forEach((name, each) -> add(path + "." + name, each, need, flat));
      return true;
    }
    List<?> elements = PlainValues.elements(parent);
    for (int i = 0; elements != null && i < elements.size(); i++) {
      add(path + "[" + i + "]", elements.get(i), need, flat);
    }
    return elements != null;
  }
}
