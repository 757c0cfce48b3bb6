package io.vicinal.server.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.ClusterDocument;
import io.vicinal.protocol.ClusterDocument.ShardDocument;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** Waits for shards that go to other nodes, for those who want to. */
final class MoveWait {
  @Option(names = "--wait", description = "Return when every shard is where it is to be.")
  private boolean wanted;

  /** Returns when it is so, if that is wanted. */
  void run(NodeTarget target) {
    while (wanted && isMoving(target)) {
      try {
        // Nothing ends this wait but the time itself.
        boolean unused = new CountDownLatch(1).await(500, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "interrupted; shards go to other nodes all the same", e);
      }
    }
  }

  private static boolean isMoving(NodeTarget target) {
    ClusterDocument cluster = target.client().get(ClusterCommand.CLUSTER, ClusterDocument.class);
    List<ShardDocument> shards = cluster.shards();
    return shards != null
        && shards.stream().anyMatch(each -> each.joining() != null || each.leaving() != null);
  }
}
