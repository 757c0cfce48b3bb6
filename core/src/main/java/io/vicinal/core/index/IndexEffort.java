package io.vicinal.core.index;

import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchRequest;
import java.util.OptionalInt;

/**
 * Says how hard an index is searched.
 *
 * @param asked by the request or the field
 * @param widening the factor by which real queries need more than the index's calibration says; 1
 *     or more, and infinite if they need an exact search
 */
public record IndexEffort(SearchEffort asked, double widening) {
  /** An effort that is not widened. */
  public static IndexEffort of(SearchEffort asked) {
    return new IndexEffort(asked, 1);
  }

  /** The ef for real queries, given the calibrated one; empty for an exact search. */
  public OptionalInt widen(OptionalInt calibrated) {
    if (widening == 1 || calibrated.isEmpty()) {
      return calibrated;
    }
    double ef = Math.ceil(calibrated.getAsInt() * widening);
    return ef > SearchRequest.MAX_K ? OptionalInt.empty() : OptionalInt.of((int) ef);
  }

  /** The same widening of another effort. */
  public IndexEffort with(SearchEffort other) {
    return new IndexEffort(other, widening);
  }
}
