package io.vicinal.core.engine.search;

import java.util.List;

/**
 * Holds what some shards found for one query.
 *
 * @param nearest sorted by {@link Hit#NEAREST}
 * @param horizon the least distance at which a shard stopped because its {@linkplain QueryShare
 *     quota} was full; {@link #COMPLETE} if none did
 * @param distanceComputations of all these shards
 * @param plans how each was searched, by their numbers
 */
public record Hits(
    List<Hit> nearest, float horizon, long distanceComputations, List<ShardPlan> plans) {
  /** The horizon where no shard held a hit back. */
  public static final float COMPLETE = Float.POSITIVE_INFINITY;

  /** Whether a shard may have held back one of the hits that are wanted. */
  public boolean fallsShortOf(int wanted) {
    return horizon < COMPLETE
        && (nearest.size() < wanted || !(nearest.get(wanted - 1).distance() < horizon));
  }

  /** The distance of the nearest hit; infinite if there is none. */
  float leastDistance() {
    return nearest.isEmpty() ? Float.POSITIVE_INFINITY : nearest.get(0).distance();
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
