package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.SearchRequest;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import java.util.Optional;

/**
 * Holds the ef with which a graph is searched. Among well-separated clusters, a foreign query needs
 * many times the ef of a query inside a cluster. A search then begins with the smaller ef, and is
 * repeated only if its hits are far. Immutable.
 *
 * @param ef of the first search
 * @param foreignEf of the second search; no more than {@code ef} if there is none
 * @param foreign tells foreign queries from others
 */
public record SearchEf(int ef, int foreignEf, ForeignRecall foreign) {
  /** A narrower first search pays only if foreign queries need more than so many times its ef. */
  private static final int LEAST_RATIO = 3;

  /** One search with an ef. */
  static SearchEf of(int ef) {
    return new SearchEf(ef, 0, ForeignRecall.NONE);
  }

  /** The ef for queries of both kinds; empty if even that of the first search is too large. */
  static Optional<SearchEf> of(double ef, double foreignEf, ForeignRecall foreign) {
    boolean startsNarrow = foreign.radius() > 0 && foreignEf > LEAST_RATIO * ef;
    double first = startsNarrow ? ef : Math.max(ef, foreignEf);
    int second = (int) Math.ceil(Math.min(foreignEf, SearchRequest.MAX_K));
    // Under an infinite widening, the first ef is infinite or NaN. Both fail this test.
    return first <= SearchRequest.MAX_K
        ? Optional.of(new SearchEf((int) Math.ceil(first), second, foreign))
        : Optional.empty();
  }

  SearchEf withEf(int other) {
    return other == ef ? this : new SearchEf(other, foreignEf, foreign);
  }

  /**
   * Whether the first search must be repeated with {@link #foreignEf}.
   *
   * @param farthest the distance beyond which no hit is wanted
   */
  public boolean needsSecondSearch(IndexResult first, float farthest) {
    return foreignEf > ef
        && first.plan() != SearchPlan.EXACT_SCAN
        && foreign.isForeign(first, farthest);
  }
}
