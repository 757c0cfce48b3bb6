package io.vicinal.server.text;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the lenient fields whose endpoint has failed a write on this node. An entry stays until
 * the node stops, because a staged write can commit at any later time. Thread safe.
 */
public final class VectorGaps {
  private final Map<UUID, Set<String>> fields = new ConcurrentHashMap<>();

  /** Notes that a write goes on without some vectors of a field. */
  public void add(UUID collection, String field) {
    fields.computeIfAbsent(collection, any -> ConcurrentHashMap.newKeySet()).add(field);
  }

  /** The fields of a collection that may have gaps. */
  public Set<String> fieldsOf(UUID collection) {
    return Set.copyOf(fields.getOrDefault(collection, Set.of()));
  }

  /** Whether no endpoint has failed such a write. */
  public boolean isEmpty() {
    return fields.isEmpty();
  }
}
