package io.vicinal.spark.ivf;

/**
 * What the session says about an IVF join.
 *
 * @param recallTarget the share of the true neighbours to find
 * @param tasks how many tasks run at a time
 * @param shardBytes about the most targets that one task reads
 * @param hint the plan to take, if it meets the recall target, even where another is cheaper
 */
public record IvfSettings(double recallTarget, int tasks, long shardBytes, Hint hint) {
  /** A plan that is asked for. */
  public enum Hint {
    NONE,
    LISTS,
    SYMMETRIC_LISTS,
    HNSW
  }

  boolean forced() {
    return hint != Hint.NONE;
  }

  boolean wantsLists() {
    return hint == Hint.LISTS || hint == Hint.SYMMETRIC_LISTS;
  }
}
