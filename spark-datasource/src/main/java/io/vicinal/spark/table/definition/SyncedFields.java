package io.vicinal.spark.table.definition;

import io.vicinal.protocol.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Says which column or field of a collection holds which field of the table that it follows.
 *
 * @param paths in the collection, by the source's field id; empty for one that was dropped here
 */
public record SyncedFields(Map<String, List<String>> paths) {
  private static final String PROPERTY = "sync.field-ids";

  /** Sorts the ids, so that equal ones make equal properties. */
  public SyncedFields {
    paths = Collections.unmodifiableMap(new TreeMap<>(paths));
  }

  /** Those that a collection's properties have. */
  public static Optional<SyncedFields> in(Map<String, String> properties) {
    return Optional.ofNullable(properties.get(PROPERTY))
        .map(json -> Json.read(json, SyncedFields.class, "property " + PROPERTY));
  }

  /** Puts them among a collection's properties. */
  public void store(Map<String, String> properties) {
    properties.put(PROPERTY, Json.writeString(this));
  }

  /** The id of what a path holds. */
  public Optional<String> idOf(List<String> path) {
    return paths.entrySet().stream()
        .filter(each -> each.getValue().equals(path))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  SyncedFields dropped(List<String> path) {
    return within(path, each -> List.of());
  }

  SyncedFields renamed(List<String> path, String name) {
    return within(
        path,
        each -> {
          List<String> parts = new ArrayList<>(each);
          parts.set(path.size() - 1, name);
          return parts;
        });
  }

  private SyncedFields within(List<String> path, UnaryOperator<List<String>> change) {
    Map<String, List<String>> next = new HashMap<>(paths);
    next.replaceAll((id, each) ->
        each.size() >= path.size() && each.subList(0, path.size()).equals(path)
            ? change.apply(each)
            : each);
    return new SyncedFields(next);
  }
}
