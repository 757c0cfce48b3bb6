package io.vicinal.cluster.replica;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.leader.Freshness;
import io.vicinal.cluster.leader.LeaderClient;
import io.vicinal.cluster.leader.ReadBarrier;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.search.remote.RemoteShardReads;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.shard.SnapshotAccess;
import io.vicinal.cluster.shard.WriteAccess;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.PendingCommit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard that other nodes have. Reads are answered by one of them, which has at least the effect
 * of everything that this node has acknowledged or was told of.
 */
public final class RemoteShard implements ShardAccess {
  private static final Logger logger = LoggerFactory.getLogger(RemoteShard.class);

  private final ShardLocation home;
  private final List<String> nodes;
  private final Peers peers;
  private final ObservedEntries seen;
  private final ShardWriter writer;
  private final RemoteSnapshots snapshots;
  private final ReadBarrier barrier;
  private final Freshness freshness;
  private final RemoteShardReads reads;
  private volatile @Nullable CloseReason ending;

  /**
   * A shard.
   *
   * @param seen the entries of its log whose effect reads must have
   * @param arrived this node's replica, if one has opened since
   * @param schema gives the present schema of the collection
   */
  public RemoteShard(
      ShardLocation home,
      Peers peers,
      ObservedEntries seen,
      Supplier<Optional<LocalShard>> arrived,
      Supplier<CollectionSchema> schema) {
    String self = home.context().membership().node();
    this.home = home;
    this.nodes = home.others();
    this.peers = peers;
    this.seen = seen;
    LeaderClient leader =
        new RemoteLog(home.name(), nodes, self, seen::addElsewhere, arrived).client(peers);
    this.writer =
        new ShardWriter(
            home.name(),
            home.group(),
            leader,
            home.context().forwarded(),
            this::requireOpen,
            home.context().engineOptions().storage().clock(),
            schema);
    this.barrier = new ReadBarrier(() -> leader.latest(home.group()));
    this.freshness = leader.freshness(home.group(), barrier);
    RemoteShardReads.Place place = new RemoteShardReads.Place(home.name(), home.group(), nodes);
    this.reads =
        new RemoteShardReads(
            place,
            home.entry().schemas().current(),
            peers,
            home.context().loads(),
            home.context().memory(),
            () -> {
              requireOpen();
              return seen.dueElsewhere();
            });
    this.snapshots =
        new RemoteSnapshots(
            place, reads, new SnapshotRequests(home.group(), leader), peers, this::requireOpen);
  }

  /** Whether these nodes are asked for it. */
  public boolean isOn(List<String> others) {
    return nodes.equals(others);
  }

  private void requireOpen() {
    CloseReason how = ending;
    if (how != null) {
      throw how.error(home.name());
    }
  }

  /** Takes no more calls. */
  public void close(CloseReason how) {
    ending = how;
    writer.end(how);
  }

  @Override
  public WriteAccess writer() {
    return writer;
  }

  @Override
  public SnapshotAccess snapshots() {
    return snapshots;
  }

  @Override
  public ShardReader reader() {
    return reads.reader(Optional.empty());
  }

  @Override
  public ShardReader reader(Snapshot snapshot) {
    return reads.reader(Optional.of(snapshot));
  }

  @Override
  public Optional<ShardSearcher> openSearcher(ShardReader reader, SearchTrace trace) {
    return Optional.empty();
  }

  @Override
  public CompletableFuture<Void> reach(ReadOptions options) {
    requireOpen();
    return freshness.reach(options);
  }

  @Override
  public ShardReader reader(ReadPoint point) {
    return reads.reader(point);
  }

  @Override
  public BatchScan scanDisplaced(
      PendingCommit commit, SchemaVersion schema, BufferAllocator allocator) {
    return reads.scanDisplaced(commit, schema, allocator);
  }

  @Override
  public LastWrite lastWrite() {
    return reads.lastWrite();
  }

  @Override
  public CommitRange commits() {
    return reads.commits();
  }

  @Override
  public CompletableFuture<CommitRange> askCommits(long atLeast) {
    // An older node does not know the question, and beside one no commit was ever decided.
    return atLeast == 0 && !peers.features().allows(Feature.STAGING)
        ? CompletableFuture.completedFuture(reads.commits())
        : reads.askCommits(atLeast);
  }

  @Override
  public void awaitReady() {
    requireOpen();
  }

  @Override
  public void awaitServed() {
    for (boolean served = false; !served; ) {
      try {
        latest().run();
        served = true;
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.UNAVAILABLE || ending != null) {
          throw e;
        }
        logger.info("waiting for the nodes {} that are to have {}", nodes, home.name());
      }
    }
  }

  @Override
  public Runnable latest() {
    requireOpen();
    CompletableFuture<Void> known = barrier.pass();
    return () -> Futures.require(known, "the log of " + home.name());
  }

  @Override
  public void requireWritable() {
    requireOpen();
  }

  /** Entries behind a freeze have numbers that writes to the shards after the split have, too. */
  @Override
  public boolean hasWrite(long sequenceNumber) {
    return false;
  }

  @Override
  public long appliedSequence() {
    return seen.dueElsewhere();
  }

  @Override
  public void flush() {
    reads.flush();
  }

  @Override
  public int compact() {
    return reads.compact();
  }
}
