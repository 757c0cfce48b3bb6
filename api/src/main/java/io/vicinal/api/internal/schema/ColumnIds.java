package io.vicinal.api.internal.schema;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SchemaChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Numbers the columns of a schema and the fields of their structs. A column keeps its id when it is
 * renamed, and no id is given twice. Immutable.
 *
 * @param byPath the ids, by the paths that {@link SchemaChange} describes
 * @param last the largest id that the collection had given by then
 */
public record ColumnIds(Map<List<String>, Integer> byPath, int last) {
  /** Copies the map. */
  public ColumnIds {
    byPath = Map.copyOf(byPath);
  }

  /** The ids of a new collection, which do not depend on the order of the table's columns. */
  static ColumnIds first(CollectionSchema schema) {
    return new ColumnIds(Map.of(), 0).fitting(schema);
  }

  /**
   * The inverse of {@link #toList}.
   *
   * @throws IllegalArgumentException unless there is an id for each path
   */
  public static ColumnIds fromList(CollectionSchema schema, List<Integer> ids, int last) {
    List<List<String>> paths = paths(schema);
    if (ids.size() != paths.size()) {
      throw new IllegalArgumentException(ids.size() + " ids for " + paths.size() + " columns");
    }
    Map<List<String>, Integer> byPath = new HashMap<>();
    paths.forEach(path -> byPath.put(path, ids.get(byPath.size())));
    return new ColumnIds(byPath, last);
  }

  /** The ids in the order of a schema's {@link #paths}. */
  public List<Integer> toList(CollectionSchema schema) {
    return paths(schema).stream().map(this::of).toList();
  }

  /** The id of a path that the schema has. */
  public int of(List<String> path) {
    Integer id = byPath.get(path);
    if (id == null) {
      throw new IllegalStateException("no column " + path + " among " + byPath.keySet());
    }
    return id;
  }

  /** Whether these are some earlier ids, and others that were given since. */
  boolean continues(ColumnIds earlier) {
    Map<List<String>, Integer> former = new HashMap<>(byPath);
    former.values().removeIf(id -> id > earlier.last);
    return former.equals(earlier.byPath);
  }

  /** The ids after a column or a field has got another name. */
  ColumnIds renamed(List<String> path, String name) {
    Map<List<String>, Integer> next = new HashMap<>();
    byPath.forEach((each, id) -> {
      List<String> parts = new ArrayList<>(each);
      if (parts.size() >= path.size() && parts.subList(0, path.size()).equals(path)) {
        parts.set(path.size() - 1, name);
      }
      next.put(List.copyOf(parts), id);
    });
    return new ColumnIds(next, last);
  }

  /** The ids of a schema in which paths keep their meaning. New paths get new ids. */
  ColumnIds fitting(CollectionSchema schema) {
    Map<List<String>, Integer> next = new HashMap<>();
    int given = last;
    for (List<String> path : paths(schema)) {
      Integer id = byPath.get(path);
      next.put(path, id == null ? ++given : id);
    }
    return new ColumnIds(next, given);
  }

  /** The paths of all columns and fields, the key's first and then in the order of storage. */
  public static List<List<String>> paths(CollectionSchema schema) {
    Set<List<String>> paths = new LinkedHashSet<>();
    Stream.of(schema.key().columns(), schema.vectorFields(), schema.sparseFields())
        .flatMap(List::stream)
        .forEach(column -> paths.add(List.of(column.name())));
    schema.attributes().forEach(each -> collect(List.of(each.name()), each.type(), paths));
    return List.copyOf(paths);
  }

  private static void collect(List<String> path, AttributeType type, Set<List<String>> paths) {
    paths.add(path);
    if (type instanceof AttributeType.Array array) {
      collect(path, array.element(), paths);
    } else if (type instanceof AttributeType.Map map) {
      collect(path, map.value(), paths);
    } else if (type instanceof AttributeType.Struct struct) {
      struct.fields().forEach(field -> collect(child(path, field.name()), field.type(), paths));
    }
  }

  /** The path of a field of the column or struct at a path. */
  public static List<String> child(List<String> path, String name) {
    return Stream.concat(path.stream(), Stream.of(name)).toList();
  }
}
