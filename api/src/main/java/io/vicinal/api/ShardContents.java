package io.vicinal.api;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a replica of a shard holds at one moment. Replicas have the same records, but each seals and
 * merges segments by itself.
 *
 * @param sequenceNumber the last entry of the shard's log that it has applied
 * @param segments the oldest first
 * @param writers the number of the last transaction, by the id of its writer; the first shard keeps
 *     them for the whole collection
 */
public record ShardContents(
    long sequenceNumber, List<SegmentStatistics> segments, Map<String, Long> writers) {
  /** Copies segments and writers, the latter in the order of their ids. */
  public ShardContents {
    segments = List.copyOf(segments);
    writers = Collections.unmodifiableMap(new TreeMap<>(writers));
  }
}
