package io.vicinal.core.engine.recall;

import io.vicinal.core.index.IndexEffort;
import java.util.Optional;

/**
 * Holds what a check of real queries has found for one {@link RecallGoal}.
 *
 * @param widening see {@link IndexEffort#widening}
 * @param recall of the checked queries with that widening; empty if this goal was not checked
 * @param hasMargin see {@link IndexEffort#hasMargin}
 * @param segments on which it was measured; empty once it is outdated, and after a restart
 */
public record ObservedRecall(
    double widening,
    Optional<CheckedRecall> recall,
    boolean hasMargin,
    Optional<CheckedSegments> segments) {
  static final ObservedRecall NONE = new ObservedRecall(1, Optional.empty());

  /** One that keeps the margin. */
  ObservedRecall(double widening, Optional<CheckedRecall> recall) {
    this(widening, recall, true);
  }

  ObservedRecall(double widening, Optional<CheckedRecall> recall, boolean hasMargin) {
    this(widening, recall, hasMargin, Optional.empty());
  }

  ObservedRecall on(CheckedSegments checked) {
    return new ObservedRecall(widening, recall, hasMargin, Optional.of(checked));
  }

  /** What remains for other queries or other segments: the widening, with the margin. */
  ObservedRecall outdated() {
    return new ObservedRecall(widening, recall);
  }
}
