package io.vicinal.api.internal.model;

import io.vicinal.api.internal.size.LruCache;
import java.util.List;

/**
 * Remembers the fields that a warning was logged for. It keeps only the most recently used ones, so
 * dropped collections do not pile up. Thread safe.
 */
public final class ReportedFields {
  static final int CAPACITY = 1024;

  private final LruCache<List<String>, Boolean> recent = new LruCache<>(CAPACITY);

  /** Whether a field is remembered. */
  public synchronized boolean contains(String collection, String field) {
    return recent.get(List.of(collection, field)) != null;
  }

  /** Remembers a field, and returns whether it is new. */
  public synchronized boolean add(String collection, String field) {
    boolean isNew = !contains(collection, field);
    recent.put(List.of(collection, field), true);
    return isNew;
  }
}
