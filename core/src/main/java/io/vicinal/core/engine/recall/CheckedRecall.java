package io.vicinal.core.engine.recall;

import java.time.Instant;

/** Holds the recall that a check of real queries has found, and the time of that check. */
public record CheckedRecall(double recall, Instant checkedAt) {
  /** The one with the lower recall, or the older one if the recalls are equal. */
  public CheckedRecall lower(CheckedRecall other) {
    int order = Double.compare(recall, other.recall);
    return order < 0 || (order == 0 && checkedAt.isBefore(other.checkedAt)) ? this : other;
  }
}
