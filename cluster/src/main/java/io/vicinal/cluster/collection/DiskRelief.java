package io.vicinal.cluster.collection;

import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardContext;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what a node can do by itself while it is short of disk space: it tells the other nodes,
 * leaves its shards to leaders that have room, and shortens its logs. For one thread.
 */
public final class DiskRelief {
  private static final Logger logger = LoggerFactory.getLogger(DiskRelief.class);

  /** Time for the followers that run to catch up, before the logs keep nothing for them. */
  private static final int ROUNDS_BETWEEN_TRIMS = 5;

  /** Less than this is not worth a segment. */
  private static final long LEAST_SEALED_BYTES = 4 << 20;

  private final ShardContext context;
  private final OpenCollections collections;
  private final Peers peers;
  private final UUID cluster;
  private final Set<UUID> resigning = ConcurrentHashMap.newKeySet();
  private long shortRounds;

  public DiskRelief(ShardContext context, OpenCollections collections, Peers peers, UUID cluster) {
    this.context = context;
    this.collections = collections;
    this.peers = peers;
    this.cluster = cluster;
  }

  /** To be called once a second. */
  public void advance() {
    DiskGuard disk = context.disk();
    List<LocalShard> shards = collections.shards();
    disk.maintain(shards.size() + 1);
    if (!disk.isShort()) {
      if (shortRounds > 0) {
        logger.info("the disk has room for new records again");
      }
      shortRounds = 0;
      return;
    }
    if (shortRounds++ == 0) {
      logger.warn("{}", disk.shortage("add records on this node").getMessage());
    }
    disk.announce(peers, cluster, context.nodes().names());
    for (LocalShard shard : shards) {
      if (shard.log().status().isReady()) {
        giveWay(shard);
        if (shortRounds % ROUNDS_BETWEEN_TRIMS == 0) {
          shortenLog(shard);
        }
      }
    }
  }

  /** In the background, since a transfer may take longer than an announcement counts. */
  private void giveWay(LocalShard shard) {
    List<String> successors = context.disk().successors(shard.log());
    if (shard.isLeader() && !successors.isEmpty() && resigning.add(shard.group())) {
      context
          .openers()
          .execute(
              DatabaseThreads.guarded(() -> {
                try {
                  shard.log().resignTo(successors);
                } finally {
                  resigning.remove(shard.group());
                }
              }));
    }
  }

  private void shortenLog(LocalShard shard) {
    shard.log().trimRegardless();
    if (shard.engine().memoryUse().growing() >= LEAST_SEALED_BYTES && context.disk().canSeal()) {
      shard.engine().maintenance().sealLater();
    }
  }
}
