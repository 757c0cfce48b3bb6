package io.vicinal.flink.connection;

import io.vicinal.client.RemoteCollection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Finds a writer's columns in its collection, where they may have been renamed. Immutable. */
public final class WriterColumns {
  private final Optional<UUID> uuid;
  private final List<String> names;
  private final Map<List<String>, Integer> ids;

  /** Those of the handle that the writer began with. */
  WriterColumns(RemoteCollection writing) {
    this.uuid = writing.knownUuid();
    this.names = writing.schema().layout().order();
    this.ids = writing.columnIds();
  }

  /** The present name of each column that is not dropped, by the writer's name. */
  public Map<String, String> namesIn(RemoteCollection present) {
    Map<Integer, String> byId = new HashMap<>();
    present.columnIds().forEach((path, id) -> byId.put(id, path.get(0)));
    // A collection that has replaced the writer's is written by name.
    boolean byName = uuid.isEmpty() || !uuid.equals(present.knownUuid());
    Map<String, String> found = new HashMap<>();
    for (String name : names) {
      String now = byName ? name : byId.get(ids.get(List.of(name)));
      if (now != null && present.schema().layout().order().contains(now)) {
        found.put(name, now);
      }
    }
    return found;
  }
}
