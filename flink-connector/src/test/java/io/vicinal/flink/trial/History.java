package io.vicinal.flink.trial;

import static java.util.Objects.requireNonNull;

import io.vicinal.flink.trial.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The changes of a topic, as the judge of scans. A scan is the value of each key that has one. */
final class History {
  private final List<Partition> partitions;

  /** A history of partitions, of which no two have the same key. */
  History(Collection<List<Change>> partitions) {
    this.partitions = partitions.stream().map(Partition::new).toList();
  }

  long length() {
    return partitions.stream().mapToLong(partition -> partition.changes.size()).sum();
  }

  /** What all changes leave. */
  Map<Long, Long> end() {
    Map<Long, Long> state = new HashMap<>();
    for (Partition partition : partitions) {
      for (long key : partition.byKey.keySet()) {
        partition.valueAfter(partition.changes.size(), key).ifPresent(it -> state.put(key, it));
      }
    }
    return state;
  }

  /**
   * What is wrong with scans that were made one after the other, the last one after all changes.
   */
  List<Finding> judge(List<Map<Long, Long>> scans) {
    List<Finding> findings = new ArrayList<>();
    for (Partition partition : partitions) {
      partition.byKey.forEach((key, states) -> findings.addAll(stepsBack(key, states, scans)));
      for (int i = 0; i < scans.size(); i++) {
        if (!partition.hasPrefixThatLeaves(scans.get(i))) {
          long key = partition.changes.get(0).key();
          findings.add(new Finding(Kind.NO_PREFIX, "scan " + i + ", partition of key " + key));
        }
      }
    }
    findings.addAll(differences(scans.get(scans.size() - 1), end()));
    return findings;
  }

  /** Follows a key through its states, taking each scan for the earliest one that it can be. */
  private static List<Finding> stepsBack(
      long key, NavigableMap<Integer, OptionalLong> states, List<Map<Long, Long>> scans) {
    List<Finding> findings = new ArrayList<>();
    Map.Entry<Integer, OptionalLong> reached = states.firstEntry();
    for (int i = 0; i < scans.size(); i++) {
      OptionalLong seen = valueIn(scans.get(i), key);
      Map.Entry<Integer, OptionalLong> next = reached;
      while (next != null && !next.getValue().equals(seen)) {
        next = states.higherEntry(next.getKey());
      }
      if (next != null) {
        reached = next;
      } else {
        findings.add(
            new Finding(
                reached.getValue().isEmpty() ? Kind.ROSE_AGAIN : Kind.WENT_BACK,
                "scan %d, key %d: %s after %s"
                    .formatted(i, key, text(seen), text(reached.getValue()))));
      }
    }
    return findings;
  }

  private static List<Finding> differences(Map<Long, Long> found, Map<Long, Long> expected) {
    Set<Long> keys = new TreeSet<>(found.keySet());
    keys.addAll(expected.keySet());
    return keys.stream()
        .filter(key -> !valueIn(found, key).equals(valueIn(expected, key)))
        .map(key ->
            "key %d: %s; expected %s"
                .formatted(key, text(valueIn(found, key)), text(valueIn(expected, key))))
        .map(detail -> new Finding(Kind.WRONG_END, detail))
        .toList();
  }

  private static OptionalLong valueIn(Map<Long, Long> scan, long key) {
    Long value = scan.get(key);
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private static String text(OptionalLong value) {
    return value.isEmpty() ? "none" : Long.toString(value.getAsLong());
  }

  private static final class Partition {
    private final List<Change> changes;

    /** The states of each key, by the length of the shortest prefix that leaves them. */
    private final Map<Long, NavigableMap<Integer, OptionalLong>> byKey = new TreeMap<>();

    /** The length of the prefix that ends with an upsert. */
    private final Map<Change, Integer> lengths = new HashMap<>();

    Partition(List<Change> changes) {
      this.changes = changes;
      for (int length = 1; length <= changes.size(); length++) {
        Change change = changes.get(length - 1);
        byKey
            .computeIfAbsent(change.key(), key -> new TreeMap<>(Map.of(0, OptionalLong.empty())))
            .put(length, change.value());
        lengths.put(change, length);
      }
    }

    /**
     * The prefix has the newest upsert that the scan shows, and may go on for as long as it changes
     * only keys that the scan lacks.
     */
    boolean hasPrefixThatLeaves(Map<Long, Long> scan) {
      int length =
          scan.entrySet().stream()
              .mapToInt(it -> lengths.getOrDefault(Change.upsert(it.getKey(), it.getValue()), 0))
              .max()
              .orElse(0);
      while (!leaves(length, scan)) {
        if (length == changes.size() || scan.containsKey(changes.get(length).key())) {
          return false;
        }
        length++;
      }
      return true;
    }

    private boolean leaves(int length, Map<Long, Long> scan) {
      return byKey.keySet().stream()
          .allMatch(key -> valueAfter(length, key).equals(valueIn(scan, key)));
    }

    OptionalLong valueAfter(int length, long key) {
      return requireNonNull(byKey.get(key)).floorEntry(length).getValue();
    }
  }
}
