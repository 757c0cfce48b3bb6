package io.vicinal.cluster.search.remote;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a scan open on another node while its reader is busy elsewhere. The scans of all shards are
 * opened together, to see the same transactions, and the last may wait for hours. Thread safe.
 *
 * <p>The lease is renewed every minute. A scan that is not renewed expires after ten.
 */
final class ScanLease {

  private static final Logger logger = LoggerFactory.getLogger(ScanLease.class);

  /** Renewals within the other node's timeout: when so many fail in a row, the lease is over. */
  private static final int RENEWALS = 10;

  private final ReplicaClient replicas;
  private final String node;
  private final String scan;
  private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(false);
  private int failures;
  private boolean ended;

  private ScanLease(ReplicaClient replicas, String node, String scan) {
    this.replicas = replicas;
    this.node = node;
    this.scan = scan;
  }

  /** Renews a scan until {@link #end}, or until the other node does not have it any more. */
  static ScanLease begin(ReplicaClient replicas, String node, String scan) {
    ScanLease lease = new ScanLease(replicas, node, scan);
    lease.schedule();
    return lease;
  }

  synchronized void end() {
    ended = true;
    timer.complete(false);
  }

  private synchronized void schedule() {
    if (!ended) {
      timer = replicas.timer(OpenScans.TIMEOUT_NANOS / RENEWALS);
      CompletableFuture<?> unused =
          timer
              .thenCompose(isDue -> isDue ? renew() : CompletableFuture.completedFuture(false))
              .whenComplete(this::renewed);
    }
  }

  private CompletableFuture<Boolean> renew() {
    return replicas
        .ask(node, ShardRequest.ofScan(ShardRequest.Operation.RENEW, scan))
        .thenApply(answer -> answer.message().as(ShardResponse.Count.class).count() > 0);
  }

  private synchronized void renewed(@Nullable Boolean isOpen, @Nullable Throwable failure) {
    if (isOpen == null) {
      // If the scan is lost, its reader is told with the next batch.
      logger.debug("scan {} on node {} was not renewed", scan, node, failure);
      if (++failures < RENEWALS) {
        schedule();
      }
    } else if (isOpen) {
      failures = 0;
      schedule();
    }
  }
}
