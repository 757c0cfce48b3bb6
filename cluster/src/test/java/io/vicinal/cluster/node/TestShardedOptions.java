package io.vicinal.cluster.node;

import io.vicinal.cluster.node.ShardedOptions.ReplayLimits;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import java.time.Duration;

/** Changes the options that a node has no setting for. */
public final class TestShardedOptions {
  private TestShardedOptions() {}

  /** The options with other logs. */
  public static ShardedOptions withLog(ShardedOptions options, RatisOptions log) {
    return with(options, log, options.replay());
  }

  /** The options with other limits of what a restart has to replay. */
  public static ShardedOptions withReplayLimits(ShardedOptions options, long bytes, Duration age) {
    return with(options, options.log(), new ReplayLimits(bytes, age));
  }

  private static ShardedOptions with(
      ShardedOptions options, RatisOptions log, ReplayLimits replay) {
    return new ShardedOptions(
        log,
        options.storage(),
        replay,
        options.maxWriteBytes(),
        options.buildThreads(),
        options.searchThreads(),
        options.encryption(),
        options.searchCacheBytes());
  }
}
