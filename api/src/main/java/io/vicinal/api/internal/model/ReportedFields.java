package io.vicinal.api.internal.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the fields that a warning was logged for. It keeps only the most recently used ones, so
 * dropped collections do not pile up. It uses the JDK's map, because this module has no
 * dependencies. Thread safe.
 */
public final class ReportedFields {
  static final int CAPACITY = 1024;

  private final Map<List<String>, Boolean> recent = new LinkedHashMap<>(16, 0.75f, true);

  /** Whether a field is remembered. */
  public synchronized boolean contains(String collection, String field) {
    return recent.get(List.of(collection, field)) != null;
  }

  /** Remembers a field, and returns whether it is new. */
  public synchronized boolean add(String collection, String field) {
    boolean isNew = recent.put(List.of(collection, field), true) == null;
    if (recent.size() > CAPACITY) {
      recent.remove(recent.keySet().iterator().next());
    }
    return isNew;
  }
}
