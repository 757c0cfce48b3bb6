package io.vicinal.core.engine.search;

import io.vicinal.core.index.IndexEffort;
import java.util.OptionalDouble;

/**
 * Holds what a check of real queries has found for one {@link RecallGoal}.
 *
 * @param widening see {@link IndexEffort#widening}
 * @param recall of the checked queries with that widening; empty if this goal was not checked
 */
record ObservedRecall(double widening, OptionalDouble recall) {
  static final ObservedRecall NONE = new ObservedRecall(1, OptionalDouble.empty());
}
