package io.vicinal.client.internal;

import io.vicinal.client.RemoteCollection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says which column each name means in a message: the one that has it now, or had it last.
 *
 * <p>A name is that of a column, or of a field within the struct of some id.
 */
public final class NameHistory {
  private static final int TABLE = 0;

  private record Name(int parent, String name) {}

  private final Map<Name, Integer> owners = new HashMap<>();
  private int schemas;

  /** A history of no schema. */
  public NameHistory() {}

  /** Asks the node for the schemas up to a handle's. It can be repeated after a failure. */
  public void follow(RemoteCollection current) {
    for (; schemas <= current.schemaId(); schemas++) {
      Map<List<String>, Integer> ids =
          (schemas == current.schemaId() ? current : current.atSchema(schemas)).columnIds();
      ids.forEach((path, id) -> owners.put(name(path, ids), id));
    }
  }

  private static Name name(List<String> path, Map<List<String>, Integer> ids) {
    return new Name(ids.getOrDefault(parent(path), TABLE), path.get(path.size() - 1));
  }

  private static List<String> parent(List<String> path) {
    return path.subList(0, path.size() - 1);
  }

  /** The other names of a writer's columns, by the path of their struct. */
  public Map<List<String>, Map<String, String>> aliasesOf(Map<List<String>, Integer> writer) {
    Map<Integer, List<String>> paths = new HashMap<>();
    writer.forEach((path, id) -> paths.put(id, path));
    Map<List<String>, Map<String, String>> aliases = new HashMap<>();
    owners.forEach(
        (name, id) -> {
          List<String> path = paths.get(id);
          if (path != null && !name.equals(name(path, writer))) {
            aliases
                .computeIfAbsent(parent(path), parent -> new HashMap<>())
                .put(name.name(), path.get(path.size() - 1));
          }
        });
    return aliases;
  }

  /** A path of a writer that has passed to a column which the writer lacks. */
  public Optional<List<String>> lostBy(Map<List<String>, Integer> writer) {
    return writer.keySet().stream()
        .filter(
            path ->
                !writer.containsValue(owners.getOrDefault(name(path, writer), writer.get(path))))
        .findFirst();
  }
}
