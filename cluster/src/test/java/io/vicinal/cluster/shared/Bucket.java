package io.vicinal.cluster.shared;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The objects of one shard. */
final class Bucket {
  final NavigableMap<Integer, Segment> segments = new TreeMap<>();
  final NavigableMap<Integer, Version> pointers = new TreeMap<>();
  boolean isDown;
  boolean hasAnotherOwner;

  /** Has the values that some keys had at a position of the log. */
  record Segment(int position, Map<Integer, Integer> values) {}

  /** Names the segment of each key that was live at a position. The map stands for the bitmaps. */
  record Version(int position, Map<Integer, Integer> segmentOfKey) {}

  Segment existing(int id) {
    return Objects.requireNonNull(segments.get(id), "the bucket lacks a segment");
  }

  boolean has(Collection<Integer> wanted) {
    return segments.keySet().containsAll(wanted);
  }

  boolean serves(Collection<Integer> wanted) {
    return !isDown && has(wanted);
  }

  Optional<Version> newestVersion() {
    return Optional.ofNullable(pointers.lastEntry()).map(Map.Entry::getValue);
  }

  /** The records of a version, without those that the bucket lacks. */
  Map<Integer, Integer> read(Version version) {
    Map<Integer, Integer> records = new TreeMap<>();
    version
        .segmentOfKey()
        .forEach((key, id) ->
            Optional.ofNullable(segments.get(id))
                .map(segment -> segment.values().get(key))
                .ifPresent(value -> records.put(key, value)));
    return records;
  }
}
