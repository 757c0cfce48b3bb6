package io.vicinal.testkit;

import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Fusion;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a neighbour of a branch is worth in a fused search, in double precision. */
final class ExactFusion {
  private ExactFusion() {}

  /**
   * The score before it is weighted.
   *
   * @param place of the neighbour in its branch, from 0
   */
  static double score(int place, List<Neighbor> branch, Fusion fusion) {
    if (fusion instanceof Fusion.ReciprocalRank reciprocal) {
      return 1.0 / (reciprocal.constant() + place + 1);
    }
    double nearest = clamped(branch.get(0).distance());
    double farthest = clamped(branch.get(branch.size() - 1).distance());
    double spread = farthest - nearest;
    return spread == 0 ? 1 : (farthest - clamped(branch.get(place).distance())) / spread;
  }

  /**
   * The page of groups.
   *
   * @param branches the groups of each branch
   * @param all their neighbours, fused, the best first
   */
  static List<FusedGroup> groups(
      FusedRequest request, List<SearchResult> branches, List<FusedNeighbor> all) {
    Map<RecordId, Optional<Object>> values = new HashMap<>();
    Map<Optional<Object>, Double> scores = new HashMap<>();
    for (int b = 0; b < branches.size(); b++) {
      List<NeighborGroup> groups = branches.get(b).groups();
      List<Neighbor> firsts = groups.stream().map(group -> group.neighbors().get(0)).toList();
      for (int place = 0; place < groups.size(); place++) {
        NeighborGroup group = groups.get(place);
        double part = request.branches().get(b).weight() * score(place, firsts, request.fusion());
        scores.merge(group.value(), part, Double::sum);
        group.neighbors().forEach(each -> values.put(each.record().id(), group.value()));
      }
    }
    int size = request.grouping().orElseThrow().size();
    List<FusedGroup> fused = new ArrayList<>();
    scores.forEach((value, score) -> {
      Stream<FusedNeighbor> own =
          all.stream().filter(each -> value.equals(values.get(each.record().id())));
      fused.add(new FusedGroup(value, score, own.limit(size).toList()));
    });
    return fused.stream()
        .sorted(
            Comparator.comparingDouble(FusedGroup::score)
                .reversed()
                .thenComparingInt(group -> all.indexOf(group.neighbors().get(0))))
        .skip(request.offset())
        .limit(request.k())
        .toList();
  }

  /** One that overflowed counts as the largest float32. */
  private static double clamped(float distance) {
    return Math.max(-Float.MAX_VALUE, Math.min(Float.MAX_VALUE, distance));
  }
}
