package io.vicinal.cluster.shard;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.core.transaction.ReadOvertakenException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;

/** A shard of a collection, on this node or on others. Thread safe. */
public interface ShardAccess {

  /** Reads of the records as they are at each call; {@link ShardReader#as} names their schema. */
  ShardReader reader();

  /**
   * Reads at a commit number, which the shard is waited for to reach. They may throw {@link
   * ReadOvertakenException}.
   */
  ShardReader reader(ReadPoint point);

  /** Reads of a snapshot: of this one, not of a later one that has its name. */
  ShardReader reader(Snapshot snapshot);

  /**
   * Opens the searches of one of its readers, through the cache; empty if other nodes have the
   * shard.
   */
  Optional<ShardSearcher> openSearcher(ShardReader reader, SearchTrace trace);

  /** Completes when reads meet the level of the options; the caller limits the wait. */
  CompletableFuture<Void> reach(ReadOptions options);

  /** Waits until what was acknowledged before it was opened can be read, which it can as a rule. */
  void awaitReady();

  /** Waits as long as it takes until enough members have its records for it to take writes. */
  void awaitServed();

  /**
   * Asks what any member has acknowledged until now; whoever runs the result waits until it can be
   * read.
   */
  Runnable latest();

  /** Waits until everything can be read that any member has acknowledged before the call. */
  static void awaitLatest(List<? extends ShardAccess> shards) {
    // Their leaders are asked at once.
    shards.stream().map(ShardAccess::latest).toList().forEach(Runnable::run);
  }

  /**
   * Refuses a write before any shard has a part of it, if this one cannot take its own.
   *
   * @throws VicinalException {@link ErrorCode#READ_ONLY}
   */
  void requireWritable();

  /** Its writes and the steps of its transactions. */
  WriteAccess writer();

  /** The whole records that a commit would leave here with the partition key of another shard. */
  BatchScan scanDisplaced(PendingCommit commit, SchemaVersion schema, BufferAllocator allocator);

  /** Its snapshots. */
  SnapshotAccess snapshots();

  /** Where it can be read, as far as this node knows without asking. */
  CommitRange commits();

  /** Where it can be read, as soon as it has applied a commit; fails if that takes too long. */
  CompletableFuture<CommitRange> askCommits(long atLeast);

  /**
   * When its records last changed. Older releases cannot tell: see {@link
   * WriteAccess#tellsLastWrite}.
   */
  LastWrite lastWrite();

  /** The last entry of its log that reads see, as far as this node knows. */
  long appliedSequence();

  /** Whether reads are sure to see the write of that number, if this is the only shard. */
  default boolean hasWrite(long sequenceNumber) {
    return appliedSequence() >= sequenceNumber;
  }

  /** Seals what is in memory and lets go of the log before it. */
  void flush();

  /** Merges small segments and those with many deleted rows; says how many merges were made. */
  int compact();
}
