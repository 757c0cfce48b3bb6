package io.vicinal.spark.ivf;

import java.util.OptionalLong;

/**
 * What the session says about an IVF join.
 *
 * @param recallTarget the share of the true neighbours to find
 * @param tasks how many tasks run at a time
 * @param shardBytes about the most targets that one task reads; empty if the planner decides
 * @param hint the plan to take, if it meets the recall target, even where another is cheaper
 */
public record IvfSettings(double recallTarget, int tasks, OptionalLong shardBytes, Hint hint) {
  /** The size of a shard unless the session sets one. */
  public static final int USUAL_SHARD_MEGABYTES = 1024;

  /** A plan that is asked for. */
  public enum Hint {
    NONE,
    LISTS,
    SYMMETRIC_LISTS,
    HNSW
  }

  /** The number of shards into which so many bytes of targets can be divided. */
  int shards(long targetBytes) {
    long bytes = shardBytes.orElse((long) USUAL_SHARD_MEGABYTES << 20);
    return (int) Math.max(1, Math.ceil((double) targetBytes / bytes));
  }

  boolean forced() {
    return hint != Hint.NONE;
  }

  boolean wantsLists() {
    return hint == Hint.LISTS || hint == Hint.SYMMETRIC_LISTS;
  }
}
