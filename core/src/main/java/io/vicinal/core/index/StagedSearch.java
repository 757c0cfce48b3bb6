package io.vicinal.core.index;

import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SharedWork;

/**
 * Searches an index for one query in stages. Each stage reads what the one before has announced, so
 * the searches of several segments and queries can share a bound and their round trips. A rank
 * orders vectors as their distance does, and is the same in every segment of a field. For one
 * thread at a time.
 */
public interface StagedSearch {
  /** The scan of so many codes takes long enough to wake another thread for it. */
  int CODES_OF_THREAD = 32_000;

  /** About how many codes the {@link #scan} will compare. */
  long expectedCodes();

  /**
   * Finds the candidates, and returns the ranks that the nearest k probably do not exceed. The
   * result does not depend on the threads, which may all ask whether a row is accepted.
   */
  float[] scan(SharedWork threads);

  /** The ranks that the candidates are probably not below; after {@link #scan}. */
  float[] bounds();

  /** Announces the vectors of the candidates that may be within a rank. */
  void prefetch(float rank);

  /** Reads these vectors, and returns the ranks of the nearest k so far. */
  float[] rescore(float rank);

  /**
   * Ends as {@link VectorIndex#search} does; vectors beyond a rank, or beyond the distance {@code
   * farthest}, may be left out.
   */
  IndexResult finish(RowOrder ties, float rank, float farthest);
}
