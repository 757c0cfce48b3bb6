package io.vicinal.core.manifest;

import io.vicinal.api.TransactionId;
import io.vicinal.core.io.StoredJson;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last committed transaction of each writer of a collection, or of a shard. Immutable.
 *
 * @param numbers by the ids of the writers, in the order of these
 */
public record Writers(SortedMap<String, Long> numbers) {
  /** Before the first transaction. */
  public static final Writers NONE = new Writers(new TreeMap<>());

  /** Copies the numbers. */
  public Writers {
    numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
  }

  /** The last number of a writer; 0 if it has committed nothing. */
  public long lastCommitted(String writer) {
    return numbers.getOrDefault(writer, 0L);
  }

  /** Whether a writer is one of these, or may become one. */
  public boolean hasRoomFor(String writer) {
    return numbers.size() < TransactionId.MAX_WRITERS || numbers.containsKey(writer);
  }

  /** The writers after a transaction. */
  public Writers after(TransactionId committed) {
    SortedMap<String, Long> next = new TreeMap<>(numbers);
    next.put(committed.writer(), committed.number());
    return new Writers(next);
  }

  static Writers ofJson(StoredJson json) {
    SortedMap<String, Long> numbers = new TreeMap<>();
    json.node().fieldNames().forEachRemaining(writer -> numbers.put(writer, number(json, writer)));
    return new Writers(numbers);
  }

  private static long number(StoredJson json, String writer) {
    long number = json.number(writer);
    if (number < 1) {
      throw json.damaged("a number of 1 or more of '" + writer + "'", Long.toString(number));
    }
    return number;
  }
}
