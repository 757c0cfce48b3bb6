package io.vicinal.flink.source;

import io.vicinal.api.RecordId;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Ids in eight bytes each: a number as it is, a string by its hash. Not thread safe.
 *
 * <p>They stand for a position in a split, since replicas send the same rows in different orders
 * (decision 0074). Checkpoints hold them, so the hash is fixed for ever: FNV-1a of 64 bits, over
 * the units of UTF-16.
 */
final class Fingerprints {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private long[] values;
  private int size;

  Fingerprints(long... values) {
    this.values = values;
    this.size = values.length;
  }

  void add(RecordId id) {
    if (size == values.length) {
      values = Arrays.copyOf(values, size + size / 2 + 16);
    }
    values[size++] = of(id);
  }

  int size() {
    return size;
  }

  long[] toArray() {
    return Arrays.copyOf(values, size);
  }

  /** Whether an id is among those that have been added until now. */
  Predicate<RecordId> membership() {
    long[] sorted = toArray();
    Arrays.sort(sorted);
    return id -> Arrays.binarySearch(sorted, of(id)) >= 0;
  }

  private static long of(RecordId id) {
    if (id instanceof RecordId.Int64 number) {
      return number.value();
    }
    String text = id.toString();
    long hash = FNV_OFFSET;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * FNV_PRIME;
    }
    return hash;
  }
}
