package io.vicinal.api;

import java.util.Optional;

/**
 * What a search cost.
 *
 * @param distanceComputations number of distances computed
 * @param plan how each segment was searched, for people; its wording may change
 * @param explanation the same and more, for programs; empty unless the request {@linkplain
 *     SearchRequest#explain asks} for it
 * @param read which shards answered, and how; a node says so if the request is explained or the
 *     collection has {@linkplain VectorCollection#reading read options}
 */
public record SearchStatistics(
    long distanceComputations,
    String plan,
    Optional<SearchExplanation> explanation,
    Optional<ReadReport> read) {
  /** Statistics that say nothing of shards. */
  public SearchStatistics(
      long distanceComputations, String plan, Optional<SearchExplanation> explanation) {
    this(distanceComputations, plan, explanation, Optional.empty());
  }

  /** The statistics of a search that is not explained. */
  public SearchStatistics(long distanceComputations, String plan) {
    this(distanceComputations, plan, Optional.empty());
  }

  /** These statistics with the report of the shards. */
  public SearchStatistics with(ReadReport report) {
    return new SearchStatistics(distanceComputations, plan, explanation, Optional.of(report));
  }
}
