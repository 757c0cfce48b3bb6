package io.vicinal.cluster.transaction;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.key.Keys;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.core.transaction.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Commits whose effect on one shard depends on the records of another: with a mutable partition
 * key, those with a patch of that key or with a condition. Thread safe.
 *
 * <ol>
 *   <li>The committer takes the lock, so the records stay as they are until its decision.
 *   <li>It checks the conditions on all shards.
 *   <li>Each shard says which records the patches would displace, and these are staged as upserts.
 *   <li>One decision commits the parts, then those upserts, and releases the lock.
 * </ol>
 *
 * <p>The lock is a staged part, so it expires as any other does, and a commit that names an expired
 * lock is refused.
 */
public final class ExclusiveCommits {
  /** A holder that dies stops all writes for so long. A commit that needs longer starts again. */
  private static final Duration FIRST_LEASE = Duration.ofSeconds(10);

  private static final Duration LAST_LEASE = FIRST_LEASE.multipliedBy(16);

  private final Supplier<CatalogEntry> entry;
  private final TwoPhaseCommit commits;

  /** Callers on this node queue here, so that only one of them polls the log. */
  private final Semaphore turn = new Semaphore(1, true);

  /**
   * What is committed.
   *
   * @param parts staged, in their order; they stay staged if the commit fails
   * @param absent ids that must have no record
   * @param decision makes the step that commits some parts
   */
  record Request(
      CommitMode mode,
      List<UUID> parts,
      List<RecordId> absent,
      Function<List<UUID>, Step.Request> decision) {}

  /** For one layout of a collection, whose records move in the schema that is current by then. */
  public ExclusiveCommits(Supplier<CatalogEntry> entry, TwoPhaseCommit commits) {
    this.entry = entry;
    this.commits = commits;
  }

  /**
   * The ids that must have no record before a batch for its conditions to hold. Records have no
   * versions here.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the batch itself breaks one
   */
  static List<RecordId> requiredAbsent(VectorSchemaRoot batch) {
    List<RecordId> absent = new ArrayList<>();
    Map<RecordId, Boolean> exists = new HashMap<>();
    for (int row = 0; row < batch.getRowCount(); row++) {
      RecordId id = Keys.id(WriteBatches.ids(batch), row);
      if (WriteBatches.condition(batch, row).equals(Condition.ABSENT)) {
        Boolean known = exists.get(id);
        if (known == null) {
          absent.add(id);
        } else if (known) {
          throw exists(id);
        }
      }
      byte operation = WriteBatches.operations(batch).get(row);
      if (operation != WriteBatches.PATCH) {
        exists.put(id, operation == WriteBatches.UPSERT);
      }
    }
    return absent;
  }

  /** As {@link TwoPhaseCommit#commit}. */
  WriteResult commit(Request request, BufferAllocator allocator) {
    awaitTurn();
    try {
      for (Duration lease = FIRST_LEASE;
          lease.compareTo(LAST_LEASE) <= 0;
          lease = lease.multipliedBy(4)) {
        Optional<WriteResult> result = attempt(request, lease, allocator);
        if (result.isPresent()) {
          return result.get();
        }
      }
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "a commit to collection '%s' took too long and had no effect; move fewer records at once"
              .formatted(entry.get().spec().name()));
    } finally {
      turn.release();
    }
  }

  private void awaitTurn() {
    try {
      if (!turn.tryAcquire(TwoPhaseCommit.LOCK_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw Conflict.LOCKED.error();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "a commit was interrupted and had no effect", e);
    }
  }

  /** Empty if the lock has expired. */
  private Optional<WriteResult> attempt(
      Request request, Duration lease, BufferAllocator allocator) {
    UUID lock = UUID.randomUUID();
    List<UUID> own = new ArrayList<>(List.of(lock));
    try {
      commits.lock(lock, lease);
      requireAbsent(request.absent());
      long moved = stageDisplaced(request, own::add, allocator);
      WriteResult result =
          commits.commit(
              request
                  .decision()
                  .apply(Stream.concat(request.parts().stream(), own.stream()).toList()));
      // The patches that moved them have counted these records.
      return Optional.of(
          result.replayed()
              ? result
              : new WriteResult(
                  result.sequenceNumber(), result.upserted() - moved, result.deleted()));
    } catch (RuntimeException e) {
      commits.abandon(own);
      if (e instanceof VicinalException known && Conflict.notStaged(lock).isCauseOf(known)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void requireAbsent(List<RecordId> ids) {
    if (ids.isEmpty()) {
      return;
    }
    for (ShardAccess shard : commits.shards()) {
      List<VectorRecord> found =
          shard.reader().as(entry.get().schemas().current()).get(ids, Projection.ID_ONLY);
      if (!found.isEmpty()) {
        throw exists(found.get(0).id());
      }
    }
  }

  /** Says how many records there are. */
  private long stageDisplaced(Request request, Consumer<UUID> staged, BufferAllocator allocator) {
    CatalogEntry present = entry.get();
    CollectionSpec spec = present.spec();
    SchemaVersion schema = present.schemas().current();
    long records = 0;
    for (int shard = 0; shard < spec.shards(); shard++) {
      PendingCommit commit =
          new PendingCommit(request.mode(), request.parts(), shard, spec.shards());
      try (BatchScan displaced =
          commits.shards().get(shard).scanDisplaced(commit, schema, allocator)) {
        while (displaced.loadNext()) {
          try (VectorSchemaRoot upserts =
              WriteBatches.of(spec.schema()).conform(displaced.root(), allocator)) {
            // The caller has kept to the limit of a commit, and cannot know of these.
            StagedBatch batch = StagedBatch.of(upserts, spec, allocator).counting(0);
            staged.accept(commits.stage(UUID.randomUUID(), batch, schema.id(), LAST_LEASE).id());
            records += upserts.getRowCount();
          }
        }
      }
    }
    return records;
  }

  private static VicinalException exists(RecordId id) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        "record " + id + " exists; it was to be written only if it does not");
  }
}
