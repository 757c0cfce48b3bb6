package io.vicinal.api.internal.model;

import io.vicinal.api.DenseVector;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** Keeps the latest vectors on the heap. Thread safe. */
public final class RecentEmbeddings implements EmbeddingCache {
  /** Outlasts the retries of clients, but not a change of the model behind an endpoint. */
  private static final long KEEP_NANOS = Duration.ofMinutes(15).toNanos();

  /** About what an entry and its key take beside the components. */
  private static final long ENTRY_BYTES = 200;

  private final long maxBytes;
  private final LongSupplier nanoTime;
  private final Map<String, Saved> oldestFirst = new LinkedHashMap<>();
  private long bytes;

  private record Saved(DenseVector vector, long atNanos) {
    long bytes() {
      return ENTRY_BYTES + (long) Float.BYTES * vector.dimension();
    }
  }

  RecentEmbeddings(long maxBytes, LongSupplier nanoTime) {
    this.maxBytes = maxBytes;
    this.nanoTime = nanoTime;
  }

  /** A cache of at most 1/64 of the heap. */
  public static RecentEmbeddings ofProcess() {
    return new RecentEmbeddings(Runtime.getRuntime().maxMemory() / 64, System::nanoTime);
  }

  @Override
  public synchronized Map<String, float[]> find(Set<String> keys) {
    evict();
    Map<String, float[]> found = new HashMap<>();
    for (String key : keys) {
      Saved saved = oldestFirst.get(key);
      if (saved != null) {
        found.put(key, saved.vector().toArray());
      }
    }
    return found;
  }

  @Override
  public synchronized void save(Map<String, float[]> vectors) {
    vectors.forEach((key, vector) -> {
      Saved saved = new Saved(DenseVector.of(vector), nanoTime.getAsLong());
      if (oldestFirst.putIfAbsent(key, saved) == null) {
        bytes += saved.bytes();
      }
    });
    evict();
  }

  /** Forgets what is too old or too much. A process that may be idle calls it periodically. */
  public synchronized void evict() {
    long now = nanoTime.getAsLong();
    for (Iterator<Saved> entries = oldestFirst.values().iterator(); entries.hasNext(); ) {
      Saved oldest = entries.next();
      if (bytes <= maxBytes && now - oldest.atNanos() < KEEP_NANOS) {
        return;
      }
      entries.remove();
      bytes -= oldest.bytes();
    }
  }
}
