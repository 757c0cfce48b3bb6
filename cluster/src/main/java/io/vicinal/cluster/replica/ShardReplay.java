package io.vicinal.cluster.replica;

import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.core.engine.collection.CollectionEngine;
import org.apache.arrow.memory.BufferAllocator;

/** Applies entries of a shard's log to an engine outside a node. */
public final class ShardReplay {

  private ShardReplay() {}

  /**
   * The state machine that a node has behind that log.
   *
   * @param engine knows every schema that the entries name
   */
  public static ReplicatedStateMachine into(
      String shard, CollectionEngine engine, BufferAllocator allocator, HighWaterMark mark) {
    return new ShardStateMachine(shard, engine, allocator, mark, node -> {}, ShardMode.STANDALONE);
  }
}
