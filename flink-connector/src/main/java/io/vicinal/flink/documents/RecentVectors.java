package io.vicinal.flink.documents;

import io.vicinal.api.internal.size.LruCache;
import java.util.Optional;

/**
 * Keeps the vectors that were embedded last. The collection does not show chunks that are in flight
 * or staged, so a quick second edit of a document would otherwise embed all of it again.
 */
final class RecentVectors {
  private static final long MAX_BYTES = 16 << 20;
  private static final int ENTRY_BYTES = 96;

  private final LruCache<String, float[]> byText = new LruCache<>(MAX_BYTES, RecentVectors::bytes);

  Optional<float[]> find(String text) {
    return Optional.ofNullable(byText.get(text));
  }

  void add(String text, float[] vector) {
    byText.put(text, vector);
  }

  private static long bytes(String text, float[] vector) {
    return ENTRY_BYTES
        + (long) Character.BYTES * text.length()
        + (long) Float.BYTES * vector.length;
  }
}
