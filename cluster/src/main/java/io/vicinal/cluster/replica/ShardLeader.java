package io.vicinal.cluster.replica;

import io.vicinal.api.WriteResult;
import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.raft.entry.WriteOutcomes;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.snapshot.SnapshotParticipant;
import io.vicinal.cluster.transaction.SegmentAdmission;
import io.vicinal.cluster.write.GroupCommit;
import io.vicinal.cluster.write.WriteThrottle.Treatment;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What a replica does for all nodes while it leads the log of its shard. Thread safe.
 *
 * @param name of the shard, for messages
 */
record ShardLeader(
    String name,
    CollectionEngine engine,
    ReplicatedLog log,
    GroupCommit writes,
    Freeze freeze,
    SnapshotParticipant snapshots,
    SegmentAdmission room,
    DiskGuard disk,
    WriterLimit writerLimit) {
  private static final Set<Kind> WHILE_FROZEN = Set.of(Kind.READ, Kind.FREEZE, Kind.FENCE);

  CompletableFuture<Applied> answer(PeerRequest request) {
    return switch (request.kind()) {
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT ->
          snapshots.admit(() -> answerNow(request));
      case STEP -> snapshots.admitStep(request.body(), () -> answerNow(request));
      case CUT -> snapshotStep(SnapshotStep.decode(request.body()));
      case SHARED_VERSION -> {
        freeze.requireThawed();
        yield snapshots.answer(VersionStep.decode(request.body()));
      }
      default -> answerNow(request);
    };
  }

  /** A frozen shard keeps no snapshot, but its holds end. */
  private CompletableFuture<Applied> snapshotStep(SnapshotStep step) {
    if (step.action() != SnapshotStep.Action.RELEASE) {
      freeze.requireThawed();
    }
    return step.action() == SnapshotStep.Action.KEEP
        ? freeze
            .whileThawed(() -> snapshots.answer(step))
            .thenApply(done -> Freeze.requireAccepted(done, name))
        : snapshots.answer(step);
  }

  private CompletableFuture<Applied> answerNow(PeerRequest request) {
    if (!WHILE_FROZEN.contains(request.kind())) {
      // An entry that is on its way when the split closes the log would have an unknown outcome.
      freeze.requireThawed();
    }
    return switch (request.kind()) {
      case SUBMIT -> {
        // What an entry about a snapshot has to seal keeps those behind it waiting.
        // A deletion seals nothing, and must work on a disk that has no room for a segment.
        if (EntryHeader.of(request.body()).type() != EntryType.FORGET_SNAPSHOT) {
          engine.checkpoint();
        }
        yield log.submit(request.body()).thenApply(done -> Freeze.requireAccepted(done, name));
      }
      case WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT -> write(request.kind(), request.body());
      case STEP -> {
        admit(StepEntries.decode(LogEntry.decode(request.body(), name), name));
        yield writes.step(request.body());
      }
      case READ ->
          (request.body().hasRemaining() ? log.committedAsLeader() : log.confirm())
              .thenApply(freeze::latest);
      case FREEZE, FENCE -> freeze.submit(request.body(), log);
      case OFFER_STATE,
          OFFER_APPLIED_STATE,
          PREPARE_NEW_LOG,
          OFFER_WHOLE_STATE,
          REPLICA_WORKS,
          DIGEST,
          READ_STATE,
          END_OFFER,
          INTRODUCE,
          VERSIONS,
          CATALOG,
          CUT,
          DATA_KEYS,
          READ_SHARD,
          SEARCH,
          PREPARE_SHARD,
          DISCARD_PREPARED,
          HEARTBEAT,
          TRANSFER_LEADERSHIP,
          LEASE_NAMES,
          REVOKE_NAMES,
          JOBS,
          MODELS,
          DISK_USE,
          DISK_SHORTAGE,
          FOLLOW_CATALOG,
          PURGE_STATE,
          CENSUS,
          SHARED_VERSION,
          PREPARE_SPLIT,
          CHECK_SPLIT,
          DIVIDE,
          HAS_LOG ->
          throw new IllegalArgumentException(request.kind() + " is not for a log");
    };
  }

  private CompletableFuture<Applied> write(Kind kind, ByteBuffer body) {
    if (kind == Kind.WRITE_ALL) {
      LogEntry.decode(body, name).parts().forEach(batch -> admit(Kind.WRITE, batch));
      return writes.writeAll(body).thenApply(ShardLeader::applied);
    }
    admit(kind, body);
    if (kind == Kind.COMMIT) {
      writerLimit.raiseIfNear(engine.transactions().writers());
    }
    CompletableFuture<WriteResult> written =
        kind == Kind.WRITE_CONDITIONALLY ? writes.writeConditionally(body) : writes.write(body);
    return written.thenApply(result -> applied(List.of(result)));
  }

  /** Every batch passes here before it is logged, however it came. */
  private void admit(Kind kind, ByteBuffer batch) {
    int schemaId = EntryBatchFormat.schemaId(batch, name);
    awaitSchema(schemaId);
    checkDisk(batch, schemaId);
    engine.admission().checkMemory(batch, schemaId);
    if (kind != Kind.WRITE) {
      engine.admission().checkPatches(batch, schemaId);
    }
  }

  private void admit(Step step) {
    if (step instanceof Step.Stage piece && piece.segmentFile().isPresent()) {
      disk.refusal(name, log)
          .ifPresent(refusal -> {
            throw refusal;
          });
    }
    room.admit(step);
    if (step instanceof Step.Claim || step instanceof Step.Commit) {
      writerLimit.raiseIfNear(engine.transactions().writers());
    }
    if (step instanceof Step.Stage stage
        && stage.segmentFile().isEmpty()
        && stage.content().hasRemaining()) {
      int schemaId = stage.header().schemaId();
      awaitSchema(schemaId);
      checkDisk(stage.content(), schemaId);
      engine.admission().checkMemory(stage.content(), schemaId);
      engine.admission().checkPatches(stage.content(), schemaId);
    }
  }

  /** What the throttle may do with a write, or with the step that stages a piece. */
  Treatment treatment(PeerRequest request) {
    ByteBuffer body = request.body();
    if (request.kind() != Kind.STEP) {
      List<ByteBuffer> batches =
          request.kind() == Kind.WRITE_ALL ? LogEntry.decode(body, name).parts() : List.of(body);
      return batches.stream()
              .allMatch(each -> onlyDeletes(each, EntryBatchFormat.schemaId(each, name)))
          ? Treatment.EXEMPT
          : Treatment.REFUSABLE;
    }
    Step.Stage stage = (Step.Stage) StepEntries.decode(LogEntry.decode(body, name), name);
    boolean isBatch = stage.segmentFile().isEmpty() && stage.content().hasRemaining();
    if (isBatch && onlyDeletes(stage.content(), stage.header().schemaId())) {
      return Treatment.EXEMPT;
    }
    return stage.header().isRegistration() ? Treatment.REFUSABLE : Treatment.PAUSED;
  }

  private boolean onlyDeletes(ByteBuffer batch, int schemaId) {
    awaitSchema(schemaId);
    return engine.admission().onlyDeletes(batch, schemaId);
  }

  private void checkDisk(ByteBuffer batch, int schemaId) {
    disk.refusal(name, log)
        .ifPresent(refusal -> engine.admission().requireOnlyDeletes(batch, schemaId, refusal));
  }

  /** Waits a while for a schema that another node has heard of first. */
  void awaitSchema(int id) {
    if (!engine.schemas().history().has(id)) {
      FutureValue.of(Futures.inTime(engine.schemas().known(id), "schema " + id + " of " + name));
    }
  }

  private static Applied applied(List<WriteResult> ofOneEntry) {
    List<BatchOutcome> outcomes = ofOneEntry.stream().map(BatchOutcome::of).toList();
    return new Applied(ofOneEntry.get(0).sequenceNumber(), WriteOutcomes.encode(outcomes));
  }
}
