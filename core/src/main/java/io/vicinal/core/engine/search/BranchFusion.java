package io.vicinal.core.engine.search;

import io.vicinal.api.BranchRank;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Fusion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Scores what the branches of a hybrid search found, as {@link Fusion} defines. */
final class BranchFusion {
  private BranchFusion() {}

  /**
   * Fuses a ranking of each branch. It adds the branches in their order, because the sums of
   * doubles depend on it.
   *
   * @param ranking the hits of a branch in the whole collection, nearest first
   * @param key what a hit stands for, which is its record or its group
   */
  static <K> Map<K, HybridHit> score(
      FusedRequest request,
      List<BranchSearch> branches,
      Function<BranchSearch, List<Hit>> ranking,
      Function<Hit, K> key) {
    Map<K, HybridHit> fused = new HashMap<>();
    for (int branch = 0; branch < branches.size(); branch++) {
      double weight = request.branches().get(branch).weight();
      List<Hit> hits = ranking.apply(branches.get(branch));
      for (int i = 0; i < hits.size(); i++) {
        Hit hit = hits.get(i);
        BranchRank place = new BranchRank(i + 1, hit.distance());
        fused
            .computeIfAbsent(key.apply(hit), any -> new HybridHit(hit, branches.size()))
            .add(branch, place, weight * part(request.fusion(), place, hits));
      }
    }
    return fused;
  }

  private static double part(Fusion fusion, BranchRank place, List<Hit> hits) {
    if (fusion instanceof Fusion.ReciprocalRank reciprocal) {
      return 1.0 / (reciprocal.constant() + place.rank());
    }
    double nearest = finite(hits.get(0).distance());
    double farthest = finite(hits.get(hits.size() - 1).distance());
    return farthest > nearest ? (farthest - finite(place.distance())) / (farthest - nearest) : 1;
  }

  /** A distance that overflowed, to infinity or to NaN, which sorts behind it, is just large. */
  private static double finite(float distance) {
    return distance >= -Float.MAX_VALUE && distance <= Float.MAX_VALUE
        ? distance
        : distance == Float.NEGATIVE_INFINITY ? -Float.MAX_VALUE : Float.MAX_VALUE;
  }
}
