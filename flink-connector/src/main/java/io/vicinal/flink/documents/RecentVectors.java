package io.vicinal.flink.documents;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import java.util.Optional;

/**
 * Keeps the vectors that were embedded last. The collection does not show chunks that are in flight
 * or staged, so a quick second edit of a document would otherwise embed all of it again.
 */
final class RecentVectors {
  private static final long MAX_BYTES = 16 << 20;
  private static final int ENTRY_BYTES = 96;

  private final Cache<String, float[]> byText =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(MAX_BYTES)
          .weigher(RecentVectors::bytes)
          .build();

  Optional<float[]> find(String text) {
    return Optional.ofNullable(byText.getIfPresent(text));
  }

  void add(String text, float[] vector) {
    byText.put(text, vector);
  }

  private static int bytes(String text, float[] vector) {
    return Ints.saturatedCast(
        ENTRY_BYTES + (long) Character.BYTES * text.length() + (long) Float.BYTES * vector.length);
  }
}
