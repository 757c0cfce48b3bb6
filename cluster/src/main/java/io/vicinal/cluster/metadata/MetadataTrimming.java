package io.vicinal.cluster.metadata;

import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.ReplicatedLog;
import java.time.Duration;

/**
 * Decides when a member of a cluster trims the log of the metadata. The catalog is durable after
 * each entry, so there is nothing to write first. For one thread.
 */
public final class MetadataTrimming {
  /** A day for the 15 minutes of a shard: entries are few, and no restart replays them. */
  private static final int AGE_FACTOR = 96;

  private final Peers peers;
  private final long maxBytes;
  private final Duration shardAge;
  private long since;

  /**
   * The trimming of a log that was just opened, with the limits of the log of a shard.
   *
   * @param now a time in nanoseconds, as of {@link System#nanoTime}
   */
  public MetadataTrimming(Peers peers, long maxBytes, Duration shardAge, long now) {
    this.peers = peers;
    this.maxBytes = maxBytes;
    this.shardAge = shardAge;
    this.since = now;
  }

  /**
   * Trims the log if that is due at a time in nanoseconds, and all nodes can copy a catalog.
   *
   * @throws io.vicinal.api.VicinalException when its files cannot be listed
   */
  public void run(ReplicatedLog log, long now) {
    if (!peers.features().allows(Feature.CATALOG_TRANSFER) || !log.status().isReady()) {
      return;
    }
    boolean isOld = Duration.ofNanos((now - since) / AGE_FACTOR).compareTo(shardAge) >= 0;
    if ((isOld || log.storage().bytes() > maxBytes) && log.trim()) {
      since = now;
    }
  }
}
