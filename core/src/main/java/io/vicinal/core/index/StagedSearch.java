package io.vicinal.core.index;

import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.vector.IndexResult;

/**
 * Searches an index for one query in stages. Each stage reads what the one before has announced, so
 * the searches of several segments and queries can share a bound and their round trips. A rank
 * orders vectors as their distance does, and is the same in every segment of a field. For one
 * thread.
 */
public interface StagedSearch {
  /** Finds the candidates, and returns the ranks that the nearest k probably do not exceed. */
  float[] scan();

  /** The ranks that the candidates are probably not below; after {@link #scan}. */
  float[] bounds();

  /** Announces the vectors of the candidates that may be within a rank. */
  void prefetch(float rank);

  /** Reads these vectors, and returns the ranks of the nearest k so far. */
  float[] rescore(float rank);

  /** Ends as {@link VectorIndex#search} does; vectors beyond a rank may be left out. */
  IndexResult finish(RowOrder ties, float rank);
}
