package io.vicinal.api;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which shards answered a search, and how. Queries that were answered together share a report,
 * which has the worst outcome of each shard. Immutable.
 *
 * @param level that was used: the one asked for, or a stronger one where {@link ReadOptions#after}
 *     needed it
 * @param shards every shard, in order
 */
public record ReadReport(ReadLevel level, List<ShardReport> shards) {
  /** Copies the list. */
  public ReadReport {
    shards = List.copyOf(shards);
  }

  /** The numbers of the shards whose records the answer may lack. */
  public List<Integer> missing() {
    return shards.stream()
        .filter(each -> each.outcome() == ShardOutcome.MISSING)
        .map(ShardReport::shard)
        .toList();
  }

  /** The report of this search and another of the same collection together. */
  public ReadReport and(ReadReport other) {
    Map<Integer, ShardReport> worst = new TreeMap<>();
    Stream.concat(shards.stream(), other.shards.stream())
        .forEach(each ->
            worst.merge(
                each.shard(), each, (a, b) -> a.outcome().compareTo(b.outcome()) >= 0 ? a : b));
    return new ReadReport(
        level.compareTo(other.level) <= 0 ? level : other.level, List.copyOf(worst.values()));
  }
}
