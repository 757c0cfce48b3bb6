package io.vicinal.core.hnsw;

/**
 * Where a {@link QueryPanel} reports the rows that may be among the nearest to one of its queries.
 * Ranks are {@linkplain io.vicinal.core.distance.FloatOrder#sortable ints in float order}.
 */
interface QueryContest {
  /** A rank that no wanted row exceeds; the largest int if none is known. */
  int farthest();

  /**
   * Adds a row whose rank is within bounds.
   *
   * @return whether {@link #farthest} is another now
   */
  boolean offer(int least, int most, int row);

  /** Adds a row of whose rank nothing is known. */
  void offer(int row);
}
