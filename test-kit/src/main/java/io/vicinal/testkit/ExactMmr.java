package io.vicinal.testkit;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mmr;
import io.vicinal.api.Neighbor;
import io.vicinal.api.VectorField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Maximal marginal relevance, the plain way. */
final class ExactMmr {
  private ExactMmr() {}

  static List<Neighbor> diverse(List<Neighbor> all, Mmr mmr, int wanted, VectorField field) {
    List<Neighbor> left = all.stream().limit(mmr.candidates()).collect(Collectors.toList());
    List<Neighbor> chosen = new ArrayList<>();
    while (chosen.size() < wanted && !left.isEmpty()) {
      // The first of equals is the nearest of them.
      Neighbor next =
          Collections.min(
              left, Comparator.comparingDouble(each -> penalty(each, chosen, mmr, field)));
      chosen.add(next);
      left.remove(next);
    }
    return chosen;
  }

  private static double penalty(
      Neighbor candidate, List<Neighbor> chosen, Mmr mmr, VectorField field) {
    if (chosen.isEmpty()) {
      return candidate.distance();
    }
    float nearest = Float.POSITIVE_INFINITY;
    for (Neighbor other : chosen) {
      DenseVector one = ExactCollection.vector(candidate.record(), field);
      DenseVector two = ExactCollection.vector(other.record(), field);
      nearest = Math.min(nearest, (float) ExactDistance.of(field.metric(), one, two));
    }
    // Adding zero turns -0 into +0, which is as large.
    return mmr.lambda() * candidate.distance() - (1 - mmr.lambda()) * nearest + 0.0;
  }
}
