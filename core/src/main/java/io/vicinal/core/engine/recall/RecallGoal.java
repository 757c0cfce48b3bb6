package io.vicinal.core.engine.recall;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.index.IndexEffort;

/**
 * Asks a shard for a share of its k nearest rows.
 *
 * @param leastEf the shard's share of {@link IndexEffort#leastEf}
 */
public record RecallGoal(SearchEffort.RecallTarget target, int k, int leastEf) {
  IndexEffort effort(double widening, boolean hasMargin) {
    return new IndexEffort(target, widening, leastEf, hasMargin);
  }

  /** Whether searches with an effort have this goal, for some k and some number of shards. */
  boolean isOf(IndexEffort effort) {
    return target.equals(effort.asked()) && (leastEf > 0) == effort.isDefault();
  }
}
