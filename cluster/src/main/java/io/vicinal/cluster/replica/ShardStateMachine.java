package io.vicinal.cluster.replica;

import io.vicinal.api.Snapshot;
import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.entry.EntrySlices;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.raft.entry.WriteOutcomes;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;

/**
 * The records of a shard, changed by the entries of its log. The position of its manifest is that
 * of the log: data and position become durable in one step.
 */
final class ShardStateMachine implements ReplicatedStateMachine {
  private static final ByteBuffer NO_RESULT = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /**
   * What a staged piece counts at least where every write makes some. Each is a file until the next
   * checkpoint, so the limit on the log's bytes has to limit their number too.
   */
  private static final long CHUNK_FILE_BYTES = 64 << 10;

  private final String name;
  private final CollectionEngine engine;
  private final ShardMode mode;
  private final BufferAllocator allocator;
  private final HighWaterMark mark;
  private final Consumer<String> lacking;
  private final Freeze freeze;
  private final ReplicaDigests digests;
  private final EntrySlices slices = new EntrySlices();
  private final AtomicLong appliedBytes = new AtomicLong();
  private volatile Optional<HistoryConflict> conflict = Optional.empty();

  /**
   * The records behind a log.
   *
   * @param lacking is told which member has what the log has not any more; see {@link
   *     ReplicatedStateMachine#lacksEntries}
   */
  ShardStateMachine(
      String name,
      CollectionEngine engine,
      BufferAllocator allocator,
      HighWaterMark mark,
      Consumer<String> lacking,
      ShardMode mode) {
    this.name = name;
    this.engine = engine;
    this.mode = mode;
    this.allocator = allocator;
    this.mark = mark;
    this.lacking = lacking;
    this.digests = new ReplicaDigests(engine);
    this.freeze = new Freeze(name, () -> engine.transactions().isSettled());
  }

  @Override
  public ByteBuffer apply(LogPosition position, ByteBuffer bytes) {
    String location = name + ", entry " + position.sequenceNumber();
    LogEntry entry = LogEntry.decode(bytes, location);
    boolean isFile =
        entry.type() == EntryType.STAGE
            && engine.schemas().history().current().schema().hasMutablePartitionKey();
    appliedBytes.addAndGet(Math.max(bytes.remaining(), isFile ? CHUNK_FILE_BYTES : 0));
    return digests.around(() -> apply(position, entry, location));
  }

  private ByteBuffer apply(LogPosition position, LogEntry entry, String location) {
    if (freeze.refuses(entry.type())) {
      slices.clear();
      return Freeze.refusal();
    }
    return switch (entry.type()) {
      case WRITE -> {
        slices.clear();
        yield write(position, entry, location);
      }
      case SLICE -> {
        ByteBuffer whole = slices.add(entry, location);
        yield whole == null
            ? NO_RESULT
            : apply(position, LogEntry.decode(whole, location), location);
      }
      case STAGE,
          DECIDE,
          CLAIM,
          APPLY,
          FINISH,
          PURGE,
          DELETE_WRITERS,
          RAISE_WRITER_LIMIT,
          SHARE -> {
        slices.clear();
        yield StepEntries.result(step(position, StepEntries.decode(entry, location)));
      }
      case KEEP_SNAPSHOT ->
          keep(SnapshotEntries.named(entry, location), SnapshotEntries.position(entry, location));
      case FORGET_SNAPSHOT -> forget(SnapshotEntries.named(entry, location));
      case FREEZE -> freeze.freeze(FreezeEntries.split(entry, location));
      case THAW -> freeze.thaw(FreezeEntries.split(entry, location));
      case CREATE_COLLECTION,
          ALTER_COLLECTION,
          RENAME_COLLECTION,
          SPLIT,
          DROP_COLLECTION,
          CREATE_EXTERNAL,
          DROP_EXTERNAL,
          CREATE_KEY,
          REVOKE_KEY,
          REPLACE_KEY,
          SET_ALIAS,
          RAISE_STORE_GENERATION,
          MOVE_SHARD,
          CHANGE_NODES ->
          throw new DamagedFileException(location, 0, "a write", entry.type().name());
    };
  }

  @Override
  public LogPosition applied() {
    return engine.applied();
  }

  @Override
  public LogPosition durable() {
    return engine.durable();
  }

  @Override
  public OptionalLong highWaterMark() {
    return mark.settled();
  }

  @Override
  public void lacksEntries(String leader) {
    lacking.accept(leader);
  }

  @Override
  public void conflicts(HistoryConflict found) {
    conflict = Optional.of(found);
  }

  Optional<HistoryConflict> conflict() {
    return conflict;
  }

  ReplicaDigests digests() {
    return digests;
  }

  Freeze freeze() {
    return freeze;
  }

  /** The bytes of all entries applied since this was created. */
  long appliedBytes() {
    return appliedBytes.get();
  }

  /**
   * Keeps a snapshot, unless there is one of that name, be it that its time is over: by which clock
   * would be another question on every member. After a restart an entry may be applied again: the
   * snapshot is there then, or a later entry deletes it once more.
   */
  private ByteBuffer keep(Snapshot wanted, OptionalLong position) {
    Optional<Snapshot> present =
        engine.snapshots().kept().stream()
            .filter(each -> each.name().equals(wanted.name()))
            .findAny();
    boolean isTaken =
        present.isPresent() || engine.snapshots().unreadable().contains(wanted.name());
    if (position.isPresent() && (isTaken || position.getAsLong() != engine.appliedSequence())) {
      return present.filter(each -> !each.createdAt().equals(wanted.createdAt())).isPresent()
          ? SnapshotEntries.nameTaken()
          : SnapshotEntries.result(Optional.empty());
    }
    return SnapshotEntries.result(
        isTaken
            ? present.filter(each -> each.createdAt().equals(wanted.createdAt()))
            : Optional.of(engine.retryingStore(() -> engine.snapshots().create(wanted))));
  }

  /** Deletes a snapshot, unless there is another of its name by now. */
  private ByteBuffer forget(Snapshot wanted) {
    boolean isOther =
        !wanted.createdAt().equals(Instant.EPOCH)
            && engine.snapshots().kept().stream()
                .filter(each -> each.name().equals(wanted.name()))
                .anyMatch(each -> !each.createdAt().equals(wanted.createdAt()));
    boolean deleted = !isOther && engine.snapshots().delete(wanted.name());
    return SnapshotEntries.result(deleted ? Optional.of(wanted) : Optional.empty());
  }

  private StepOutcome step(LogPosition position, Step step) {
    if (step instanceof Step.Apply apply) {
      for (CommitDecision decision : apply.decisions()) {
        for (HeldBatch part : engine.transactions().held(decision.parts())) {
          mode.awaitSchema(engine.schemas(), part.header().schemaId(), name);
        }
      }
    } else if (step instanceof Step.Purge purge) {
      mode.awaitSchema(engine.schemas(), purge.schemaId(), name);
      // A comparison may take hours, and the purge would wait for the files that it reads.
      digests.cancelAll();
    }
    return engine.applyStep(position, step);
  }

  private ByteBuffer write(LogPosition position, LogEntry entry, String location) {
    List<EntryBatch> batches = new ArrayList<>(entry.parts().size());
    try {
      for (ByteBuffer part : entry.parts()) {
        mode.awaitSchema(engine.schemas(), EntryBatchFormat.schemaId(part, location), name);
        batches.add(EntryBatchFormat.decode(part, engine.schemas(), allocator, location));
      }
      return WriteOutcomes.encode(engine.apply(position, batches));
    } finally {
      batches.forEach(batch -> batch.changes().close());
    }
  }
}
