package io.vicinal.core.engine.search;

import io.vicinal.core.text.TextStatistics;
import java.util.List;

/**
 * Holds what some shards found for one query.
 *
 * @param nearest sorted by {@link Hit#NEAREST}
 * @param horizon the least distance at which a shard stopped because its {@linkplain QueryShare
 *     quota} was full; {@link #COMPLETE} if none did
 * @param distanceComputations of all these shards
 * @param plans how each was searched, by their numbers
 * @param statistics of these shards, if the batch {@linkplain QueryBatch#isCounting counts}
 */
public record Hits(
    List<Hit> nearest,
    float horizon,
    long distanceComputations,
    List<ShardPlan> plans,
    TextStatistics statistics) {
  /** The horizon where no shard held a hit back. */
  public static final float COMPLETE = Float.POSITIVE_INFINITY;

  /** Those of a search. */
  public Hits(List<Hit> nearest, float horizon, long distanceComputations, List<ShardPlan> plans) {
    this(nearest, horizon, distanceComputations, plans, TextStatistics.NONE);
  }

  /** The answer to a batch that counts. */
  public static Hits counted(TextStatistics statistics) {
    return new Hits(List.of(), COMPLETE, 0, List.of(), statistics);
  }

  /** Whether a shard may have held back one of the hits that are wanted. */
  public boolean fallsShortOf(int wanted) {
    return horizon < COMPLETE
        && (nearest.size() < wanted || !(nearest.get(wanted - 1).distance() < horizon));
  }

  /** These hits, which replace those of an attempt whose cost still counts. */
  public Hits after(Hits attempt) {
    return new Hits(nearest, horizon, distanceComputations + attempt.distanceComputations, plans);
  }

  /** The hits of one shard, under its number. */
  Hits ofShard(int shard) {
    return shard == 0 || plans.isEmpty()
        ? this
        : new Hits(nearest, horizon, distanceComputations, List.of(plans.get(0).ofShard(shard)));
  }
}
