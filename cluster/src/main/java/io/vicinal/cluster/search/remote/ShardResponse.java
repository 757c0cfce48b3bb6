package io.vicinal.cluster.search.remote;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Timestamps;
import io.vicinal.cluster.shard.ReplicaState;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.core.transaction.Writers;
import io.vicinal.protocol.search.ExplanationJson;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON documents of responses about a shard. Their rows follow as an Arrow message. */
final class ShardResponse {
  private ShardResponse() {}

  /** Neighbours, nearest first, with their distances. */
  record Nearest(
      int rows,
      long distanceComputations,
      String plan,
      @Nullable ExplanationJson explanation,
      @Nullable Origin origin) {}

  /** The replica that answers, and whether it had to search; for those who ask for it. */
  record Origin(ReplicaState replica, boolean searched) {
    static @Nullable Origin of(SearchTrace trace) {
      return trace.replica().map(state -> new Origin(state, trace.hasSearched())).orElse(null);
    }
  }

  /**
   * Records.
   *
   * @param scan by which name more of them are to be had; absent after the last
   */
  record Rows(int rows, @Nullable String scan) {}

  /** A number. */
  record Count(int count) {}

  /** The last transaction of a writer. It has a summary only once no node is too old for one. */
  record LastCommitted(long number, Writers.@Nullable Summary summary) {
    static LastCommitted of(CommitSummary last) {
      return new LastCommitted(
          last.number(),
          last.time()
              .map(time -> new Writers.Summary(Timestamps.micros(time), last.properties()))
              .orElse(null));
    }

    CommitSummary toSummary() {
      return summary == null
          ? CommitSummary.of(number)
          : new CommitSummary(
              number, Optional.of(Timestamps.ofMicros(summary.micros())), summary.properties());
    }
  }

  /** The staged parts of an owner. */
  record Parts(List<StagedPart> parts) {}
}
