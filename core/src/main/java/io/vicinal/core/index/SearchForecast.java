package io.vicinal.core.index;

import io.vicinal.core.quantization.CodeShape;
import io.vicinal.core.vector.SearchPlan;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * Says what an index expects of a search, for explanations and for choosing to scan a batch.
 *
 * @param costs what the ways to search would cost, in distances that a walk computes; with the scan
 *     of the tail, and without those that do not come into question
 * @param ef of the walk; empty where all accepted rows are compared
 * @param recall the share of the neighbours that a walk with that ef finds without a filter; empty
 *     if it was not tried
 * @param codes what a walk compares; empty for vectors
 */
public record SearchForecast(
    Map<SearchPlan, Double> costs,
    OptionalInt ef,
    OptionalDouble recall,
    Optional<CodeShape> codes) {
  /** Copies the map. */
  public SearchForecast {
    costs = Map.copyOf(costs);
  }

  /** Whether all accepted rows would be compared. */
  public boolean isScan() {
    return costs.isEmpty()
        || Collections.min(costs.values()).equals(costs.get(SearchPlan.EXACT_SCAN));
  }
}
