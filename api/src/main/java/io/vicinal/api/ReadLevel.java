package io.vicinal.api;

/**
 * How recent the records are that a search or a scan sees in a cluster. At every level a node shows
 * the writes that it has acknowledged itself.
 */
public enum ReadLevel {
  /** Whatever the answering replica has. Needs no leader and no majority. */
  ANY,
  /**
   * Every write that was acknowledged {@link ReadOptions#maxStaleness} before the read or earlier.
   */
  BOUNDED,
  /**
   * Every write that the leader of the shard has committed. A leader that was replaced and does not
   * know it yet misses the writes of its successor.
   */
  LEADER,
  /** Every write that any node acknowledged before the read began. */
  LINEARIZABLE
}
