package io.vicinal.cluster.search.remote;

import io.vicinal.api.Snapshot;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.search.remote.ShardRequest.Operation;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.arrow.memory.BufferAllocator;

/** What can be asked about a shard that other nodes have, and changes no record. Thread safe. */
public final class RemoteShardReads {
  private final ReplicaClient replicas;
  private final SchemaVersion schema;
  private final DatabaseMemory memory;
  private final LongSupplier seen;
  private volatile CommitRange commits = new CommitRange(0, 0, 0);

  /**
   * A shard.
   *
   * @param name what it is called in messages
   * @param group of its log
   * @param nodes that have it
   */
  public record Place(String name, UUID group, List<String> nodes) {}

  /**
   * Questions about a shard.
   *
   * @param schema of its readers, until {@link ShardReader#as} names another
   * @param memory for what is on its way
   * @param seen the last entry whose effect answers must have; throws if there are to be none
   */
  public RemoteShardReads(
      Place place,
      SchemaVersion schema,
      Peers peers,
      PeerLoads loads,
      DatabaseMemory memory,
      LongSupplier seen) {
    this.replicas = new ReplicaClient(place, peers, loads);
    this.schema = schema;
    this.memory = memory;
    this.seen = seen;
  }

  /** Reads of a snapshot, or of the records as they are at each call. */
  public ShardReader reader(Optional<Snapshot> snapshot) {
    return new RemoteReader(replicas, schema, memory, seen, snapshot, Optional.empty());
  }

  /** Reads at a commit number. */
  public ShardReader reader(ReadPoint point) {
    return new RemoteReader(replicas, schema, memory, seen, Optional.empty(), Optional.of(point));
  }

  /** The last answer to {@link #askCommits}. */
  public CommitRange commits() {
    return commits;
  }

  /** Asks a node where it can read the shard, as soon as it has applied a commit. */
  public CompletableFuture<CommitRange> askCommits(long atLeast) {
    ShardRequest call =
        ShardRequest.of(Operation.COMMITS, seen.getAsLong(), Optional.empty(), null).at(atLeast);
    return replicas
        .ask(call, ShardMessage.NOTHING)
        .thenApply(answer -> remember(answer.message().as(CommitRange.class)));
  }

  /** Asks a node that has all entries seen so far when the records last changed. */
  public LastWrite lastWrite() {
    ShardRequest call =
        ShardRequest.of(Operation.LAST_WRITE, seen.getAsLong(), Optional.empty(), null);
    return FutureValue.of(replicas.ask(call, ShardMessage.NOTHING)).message().as(LastWrite.class);
  }

  private CommitRange remember(CommitRange range) {
    commits = range;
    return range;
  }

  /** The records that a commit would leave on the shard with the partition key of another. */
  public BatchScan scanDisplaced(
      PendingCommit commit, SchemaVersion version, BufferAllocator allocator) {
    return new RemoteReader(replicas, version, memory, seen, Optional.empty(), Optional.empty())
        .scanDisplaced(commit, allocator);
  }

  /** Has a node seal what it has in memory. */
  public void flush() {
    ask(Operation.FLUSH, Optional.empty());
  }

  /** Has a node merge segments; says how many merges it made. */
  public int compact() {
    return ask(Operation.COMPACT, Optional.empty()).as(ShardResponse.Count.class).count();
  }

  /** The snapshots that can be read. */
  public List<Snapshot> snapshots() {
    return known().readable().stream().map(SnapshotResponse::toSnapshot).toList();
  }

  /** The names of the others. */
  public Set<String> unreadableSnapshots() {
    return Set.copyOf(known().unreadable());
  }

  private ShardSnapshots known() {
    return ask(Operation.SNAPSHOTS, Optional.empty()).as(ShardSnapshots.class);
  }

  /** Has a node read every file of a snapshot. */
  public void verify(Snapshot snapshot) {
    ask(Operation.VERIFY, Optional.of(snapshot));
  }

  private ShardMessage ask(Operation operation, Optional<Snapshot> snapshot) {
    ShardRequest call = ShardRequest.of(operation, seen.getAsLong(), snapshot, null);
    return FutureValue.of(replicas.ask(call, ShardMessage.NOTHING)).message();
  }
}
