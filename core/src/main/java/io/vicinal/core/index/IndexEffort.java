package io.vicinal.core.index;

import io.vicinal.api.SearchEffort;
import io.vicinal.api.VectorField;

/**
 * Says how hard an index is searched.
 *
 * @param asked by the request or the field
 * @param widening the factor by which real queries need more than the index's calibration says; 1
 *     or more, and infinite if they need an exact search
 * @param leastEf the narrowest search of a graph under the default recall target; 0 for an effort
 *     that a request or a field has set
 * @param hasMargin whether the queries may be harder than the rows; false once a check has shown
 *     that its sample is not
 * @param maxDistance beyond which the request discards hits, so a target need not hold there
 */
public record IndexEffort(
    SearchEffort asked, double widening, int leastEf, boolean hasMargin, float maxDistance) {
  /** An effort for hits at any distance. */
  public IndexEffort(SearchEffort asked, double widening, int leastEf, boolean hasMargin) {
    this(asked, widening, leastEf, hasMargin, Float.POSITIVE_INFINITY);
  }

  /** An effort that a request or a field has set. */
  public IndexEffort(SearchEffort asked, double widening) {
    this(asked, widening, 0, true);
  }

  /** The effort of a search that sets none. */
  public static IndexEffort of(VectorField field) {
    return field.recallTarget().isEmpty() && field.effectiveRecallTarget().isPresent()
        ? new IndexEffort(SearchEffort.RecallTarget.DEFAULT, 1, field.hnsw().efSearch(), true)
        : of(field.effort());
  }

  /** An effort that is not widened. */
  public static IndexEffort of(SearchEffort asked) {
    return new IndexEffort(asked, 1);
  }

  /** Whether neither the request nor the field has set it. */
  public boolean isDefault() {
    return leastEf > 0;
  }

  /**
   * Whether a search allows for queries that are unlike the rows. The default does after any check,
   * because a check may never sample such queries if they are few or repeat themselves.
   */
  public boolean allowsForForeignQueries() {
    return hasMargin || isDefault();
  }

  /** Whether it asks for a recall, which must hold whatever that costs. */
  public boolean hasTarget() {
    return asked instanceof SearchEffort.RecallTarget;
  }

  /** The same widening of another effort. */
  public IndexEffort with(SearchEffort other) {
    return new IndexEffort(other, widening, leastEf, hasMargin, maxDistance);
  }
}
