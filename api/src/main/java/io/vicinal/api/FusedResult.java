package io.vicinal.api;

import java.util.List;

/**
 * The neighbours of a {@link FusedRequest}, the best first; ties go to the smaller id. Of a search
 * that {@linkplain FusedRequest#groupBy groups} they come group by group, the best group first; a
 * tie of groups goes to the one with the better neighbour.
 *
 * @param neighbors at most k, or at most the group size of each of k groups
 * @param groups the same neighbours in their groups; empty unless the search groups
 * @param statistics what it cost, all branches together
 */
public record FusedResult(
    List<FusedNeighbor> neighbors, List<FusedGroup> groups, SearchStatistics statistics) {
  /** Copies the lists. */
  public FusedResult {
    neighbors = List.copyOf(neighbors);
    groups = List.copyOf(groups);
  }

  /** The result of a search that does not group. */
  public FusedResult(List<FusedNeighbor> neighbors, SearchStatistics statistics) {
    this(neighbors, List.of(), statistics);
  }

  /** The result of a search that groups. */
  public static FusedResult ofGroups(List<FusedGroup> groups, SearchStatistics statistics) {
    List<FusedNeighbor> neighbors =
        groups.stream().flatMap(group -> group.neighbors().stream()).toList();
    return new FusedResult(neighbors, groups, statistics);
  }

  /** This result with the report of the shards. */
  public FusedResult with(ReadReport report) {
    return new FusedResult(neighbors, groups, statistics.with(report));
  }
}
