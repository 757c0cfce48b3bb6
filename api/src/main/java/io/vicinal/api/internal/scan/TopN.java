package io.vicinal.api.internal.scan;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Keeps the items with the least sort keys, and hands them out in order: no more than a limit in
 * all. What it keeps is charged to the request that made it. For one thread at a time.
 */
public final class TopN<T> {
  /** An entry, its node in the tree, and the header of its key. */
  private static final long ENTRY_BYTES = 112;

  private final NavigableSet<Entry<T>> kept =
      new TreeSet<>(
          Comparator.<Entry<T>, byte[]>comparing(Entry::key, Arrays::compareUnsigned)
              .thenComparingLong(Entry::number));
  private final RequestMeter meter = RequestMeter.current().part();
  private long room;
  private long added;

  @SuppressWarnings("ArrayRecordComponent") // The set compares entries by its comparator.
  private record Entry<T>(byte[] key, long number, T item, long bytes) {}

  /** For so many items. */
  public TopN(long limit) {
    this.room = limit;
  }

  /** Whether an item with that key would be kept. */
  public boolean admits(byte[] key) {
    return kept.size() < room || (room > 0 && Arrays.compareUnsigned(key, kept.last().key()) < 0);
  }

  /** Keeps an item that it {@link #admits}, in the place of the last if it is full. */
  public void add(byte[] key, T item, long itemBytes) {
    if (kept.size() == room) {
      meter.giveBack(Objects.requireNonNull(kept.pollLast()).bytes());
    }
    long bytes = ENTRY_BYTES + key.length + itemBytes;
    meter.take(bytes);
    kept.add(new Entry<>(key, added++, item, bytes));
  }

  /** Whether an item with that key or a greater one could still become the next to be taken. */
  public boolean awaits(byte[] key) {
    return room > 0 && (kept.isEmpty() || Arrays.compareUnsigned(key, kept.first().key()) <= 0);
  }

  /** Whether there is nothing to take. */
  public boolean isEmpty() {
    return kept.isEmpty();
  }

  /** Removes the first item, or throws {@link NoSuchElementException}. */
  public T take() {
    Entry<T> first = kept.pollFirst();
    if (first == null) {
      throw new NoSuchElementException("the scan has ended");
    }
    room--;
    meter.giveBack(first.bytes());
    return first.item();
  }

  /** Drops all items, and admits no more. */
  public void clear() {
    room = 0;
    kept.clear();
    meter.clear();
  }
}
