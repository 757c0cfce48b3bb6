package io.vicinal.flink.documents;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the vectors that were embedded last. The collection does not show chunks that are in flight
 * or staged, so a quick second edit of a document would otherwise embed all of it again.
 */
final class RecentVectors {
  private static final long MAX_BYTES = 16 << 20;
  private static final int ENTRY_BYTES = 96;

  private final Map<String, float[]> byText = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  Optional<float[]> find(String text) {
    return Optional.ofNullable(byText.get(text));
  }

  void add(String text, float[] vector) {
    if (byText.putIfAbsent(text, vector) == null) {
      bytes += bytes(text, vector);
    }
    Iterator<Map.Entry<String, float[]>> leastRecent = byText.entrySet().iterator();
    while (bytes > MAX_BYTES) {
      Map.Entry<String, float[]> entry = leastRecent.next();
      bytes -= bytes(entry.getKey(), entry.getValue());
      leastRecent.remove();
    }
  }

  private static long bytes(String text, float[] vector) {
    return ENTRY_BYTES
        + (long) Character.BYTES * text.length()
        + (long) Float.BYTES * vector.length;
  }
}
