package io.vicinal.core.transaction;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists a collection's writers in the form that manifests store and that nodes send each other.
 *
 * @param numbers the last committed transaction of those that have committed one
 * @param epochs the latest claim of those that have been claimed
 * @param summaries of those whose last transaction has a time. Older nodes refuse the key, so it is
 *     sent only once there are some
 */
public record WriterListing(
    SortedMap<String, Long> numbers,
    SortedMap<String, Long> epochs,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, Writers.Summary> summaries) {
  /** Copies the maps. */
  public WriterListing {
    numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
    epochs = Collections.unmodifiableSortedMap(new TreeMap<>(epochs));
    summaries =
        Collections.unmodifiableSortedMap(
            summaries == null ? new TreeMap<>() : new TreeMap<>(summaries));
  }

  /** The ids of the writers that have committed or been claimed. */
  public SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>(numbers.keySet());
    names.addAll(epochs.keySet());
    return names;
  }

  /** The last number of a writer; 0 if it has committed nothing. */
  public long number(String writer) {
    return numbers.getOrDefault(writer, 0L);
  }

  /** The properties of a writer's last transaction. */
  public Map<String, String> properties(String writer) {
    Writers.Summary summary = summaries.get(writer);
    return summary == null ? Map.of() : summary.properties();
  }

  /** The latest claim of a writer, or {@link Writers#UNCLAIMED}. */
  public long epoch(String writer) {
    return epochs.getOrDefault(writer, Writers.UNCLAIMED);
  }
}
