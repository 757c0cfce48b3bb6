package io.vicinal.core.transaction;

import io.vicinal.api.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps writer ids to their state, as a copy-on-write hash table. Immutable.
 *
 * <p>Every commit makes a new table, and readers keep the former ones for a while. So a change
 * copies only the list of buckets and one bucket, and shares all other buckets.
 *
 * @param size the number of writers
 * @param propertyCharacters the size of all writers' commit properties
 */
record WriterTable(List<SortedMap<String, Entry>> buckets, int size, long propertyCharacters) {
  /** A prime, so that ids which differ only in their digits spread evenly. */
  private static final int BUCKETS = 251;

  static final WriterTable EMPTY =
      new WriterTable(Collections.nCopies(BUCKETS, Collections.emptySortedMap()), 0, 0);

  /**
   * Holds the state of one writer.
   *
   * @param number of its last transaction, or 0
   * @param summary of that transaction, if it has a time
   */
  record Entry(long number, long epoch, Writers.@Nullable Summary summary) {
    static final Entry ABSENT = new Entry(0, Writers.UNCLAIMED, null);

    long propertyCharacters() {
      return summary == null ? 0 : TransactionId.characters(summary.properties());
    }
  }

  static WriterTable of(WriterListing listing) {
    List<SortedMap<String, Entry>> buckets = new ArrayList<>(EMPTY.buckets);
    int size = 0;
    long characters = 0;
    for (String writer : listing.names()) {
      Entry entry =
          new Entry(listing.number(writer), listing.epoch(writer), listing.summaries().get(writer));
      int index = indexOf(writer);
      if (buckets.get(index).isEmpty()) {
        buckets.set(index, new TreeMap<>());
      }
      buckets.get(index).put(writer, entry);
      size++;
      characters += entry.propertyCharacters();
    }
    return new WriterTable(buckets, size, characters);
  }

  private static int indexOf(String writer) {
    return Math.floorMod(writer.hashCode(), BUCKETS);
  }

  boolean contains(String writer) {
    return buckets.get(indexOf(writer)).containsKey(writer);
  }

  /** Returns a writer's state, or {@link Entry#ABSENT}. */
  Entry get(String writer) {
    return buckets.get(indexOf(writer)).getOrDefault(writer, Entry.ABSENT);
  }

  /** Sets a writer's state. {@link Entry#ABSENT} removes the writer. */
  WriterTable with(String writer, Entry entry) {
    int index = indexOf(writer);
    SortedMap<String, Entry> bucket = new TreeMap<>(buckets.get(index));
    if (entry.equals(Entry.ABSENT)) {
      bucket.remove(writer);
    } else {
      bucket.put(writer, entry);
    }
    List<SortedMap<String, Entry>> next = new ArrayList<>(buckets);
    next.set(index, bucket);
    return new WriterTable(
        next,
        size - buckets.get(index).size() + bucket.size(),
        propertyCharacters - get(writer).propertyCharacters() + entry.propertyCharacters());
  }

  Stream<Entry> entries() {
    return buckets.stream().flatMap(bucket -> bucket.values().stream());
  }

  void forEach(BiConsumer<String, Entry> action) {
    buckets.forEach(bucket -> bucket.forEach(action));
  }

  WriterListing listing() {
    SortedMap<String, Long> numbers = new TreeMap<>();
    SortedMap<String, Long> epochs = new TreeMap<>();
    SortedMap<String, Writers.Summary> summaries = new TreeMap<>();
    forEach((writer, entry) -> {
      if (entry.number() > 0) {
        numbers.put(writer, entry.number());
      }
      if (entry.epoch() != Writers.UNCLAIMED) {
        epochs.put(writer, entry.epoch());
      }
      if (entry.summary() != null) {
        summaries.put(writer, entry.summary());
      }
    });
    return new WriterListing(numbers, epochs, summaries);
  }
}
