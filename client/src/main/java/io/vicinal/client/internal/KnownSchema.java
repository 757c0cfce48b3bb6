package io.vicinal.client.internal;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.client.RemoteCollection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Holds one of the schemas of a collection, with the id under which it is written.
 *
 * @param uuid of the collection; none from an older node
 * @param ids see {@link RemoteCollection#columnIds}
 */
public record KnownSchema(
    Optional<UUID> uuid, int id, CollectionSchema columns, Map<List<String>, Integer> ids) {
  /** Returns the schema that a collection's handle uses. */
  public static KnownSchema of(RemoteCollection collection) {
    return new KnownSchema(
        collection.knownUuid(), collection.schemaId(), collection.schema(), collection.columnIds());
  }

  /** The handle that writes in this schema. A collection that has taken the name goes by names. */
  public RemoteCollection in(RemoteCollection current) {
    return current.schemaId() != id && current.knownUuid().equals(uuid)
        ? current.atSchema(id)
        : current;
  }

  /** The present name of each column that is not dropped, by its name in this schema. */
  public Map<String, String> namesIn(RemoteCollection present) {
    Map<Integer, String> byId = new HashMap<>();
    present.columnIds().forEach((path, column) -> byId.put(column, path.get(0)));
    boolean byName = uuid.isEmpty() || !uuid.equals(present.knownUuid());
    Map<String, String> found = new HashMap<>();
    for (String name : columns.layout().order()) {
      String now = byName ? name : byId.get(ids.get(List.of(name)));
      if (now != null && present.schema().layout().order().contains(now)) {
        found.put(name, now);
      }
    }
    return found;
  }

  /**
   * The bytes of the vectors that a node adds to each row in this schema. They count toward the
   * limit of a commit. A node adds all later vector fields if either schema has a source.
   */
  public long addedVectorBytes(RemoteCollection present) {
    if (!SourceProperties.hasAny(present.schema()) && !SourceProperties.hasAny(columns)) {
      return 0;
    }
    Map<String, String> known = namesIn(present);
    return present.schema().vectorFields().stream()
        .filter(field -> !known.containsValue(field.name()))
        .mapToLong(field -> (long) Float.BYTES * field.dimension())
        .sum();
  }

  /** Whether changes for the two can share a batch. */
  public boolean hasIdOf(KnownSchema other) {
    return id == other.id && uuid.equals(other.uuid);
  }
}
