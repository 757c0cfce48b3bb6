package io.vicinal.core.engine.recall;

import io.vicinal.core.index.IndexEffort;
import java.util.Optional;

/**
 * Holds what a check of real queries has found for one {@link RecallGoal}.
 *
 * @param widening see {@link IndexEffort#widening}
 * @param recall of the checked queries with that widening; empty if this goal was not checked
 * @param hasMargin see {@link IndexEffort#hasMargin}
 */
public record ObservedRecall(double widening, Optional<CheckedRecall> recall, boolean hasMargin) {
  static final ObservedRecall NONE = new ObservedRecall(1, Optional.empty());

  /** One that keeps the margin. */
  ObservedRecall(double widening, Optional<CheckedRecall> recall) {
    this(widening, recall, true);
  }
}
