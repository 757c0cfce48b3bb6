package io.vicinal.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A record found by one or more branches of a {@link FusedRequest}.
 *
 * @param record the record, with the fields that the projection asked for
 * @param score as {@link Fusion} defines it; larger is better
 * @param branches where each branch found it, in the order of the branches; empty for one that did
 *     not
 * @param highlights the matches in each column that a {@linkplain MatchQuery#highlighted
 *     highlighted} branch searched, whichever branches found the record; an empty list where there
 *     are none
 */
public record FusedNeighbor(
    VectorRecord record,
    double score,
    List<Optional<BranchRank>> branches,
    Map<String, List<Highlight>> highlights) {
  /** Copies the list and the map. */
  public FusedNeighbor {
    branches = List.copyOf(branches);
    highlights = Map.copyOf(highlights);
  }

  /** A neighbor without highlights. */
  public FusedNeighbor(VectorRecord record, double score, List<Optional<BranchRank>> branches) {
    this(record, score, branches, Map.of());
  }
}
