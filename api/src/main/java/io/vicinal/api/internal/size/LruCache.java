package io.vicinal.api.internal.size;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps entries up to a total weight, and evicts the least recently used entry first. It is not
 * thread safe. No library does this job, because the module api must have no dependencies.
 */
public final class LruCache<K, V> {
  private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final long maxWeight;
  private final ToLongBiFunction<K, V> weigher;
  private long weight;
  private long evictions;

  /** Creates a cache of at most {@code maxEntries} entries. */
  public LruCache(int maxEntries) {
    this(maxEntries, (key, value) -> 1);
  }

  /** Creates a cache of weighted entries. The weight of an entry must never change. */
  public LruCache(long maxWeight, ToLongBiFunction<K, V> weigher) {
    this.maxWeight = maxWeight;
    this.weigher = weigher;
  }

  /** Returns the value of a key, and marks the entry as used. */
  public @Nullable V get(K key) {
    return entries.get(key);
  }

  /** Adds or replaces an entry, and then evicts entries until the rest fits. */
  public void put(K key, V value) {
    remove(key);
    entries.put(key, value);
    weight += weigher.applyAsLong(key, value);
    while (weight > maxWeight) {
      remove(entries.keySet().iterator().next());
      evictions++;
    }
  }

  public void remove(K key) {
    V removed = entries.remove(key);
    if (removed != null) {
      weight -= weigher.applyAsLong(key, removed);
    }
  }

  public void removeIf(Predicate<K> isUnwanted) {
    entries.keySet().stream().filter(isUnwanted).toList().forEach(this::remove);
  }

  /** Returns the total weight of the entries. */
  public long weight() {
    return weight;
  }

  /** Returns how many entries were removed to make room. */
  public long evictions() {
    return evictions;
  }
}
