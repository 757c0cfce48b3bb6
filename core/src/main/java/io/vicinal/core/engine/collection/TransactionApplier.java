package io.vicinal.core.engine.collection;

import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.engine.write.EvictedRows;
import io.vicinal.core.engine.write.KeyHolders;
import io.vicinal.core.engine.write.ViewDraft;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentAssembly;
import io.vicinal.core.segment.SegmentVersions;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.DocumentRules;
import io.vicinal.core.transaction.ForeignRows;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.StagedPiece;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.core.transaction.Transition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

/** Applies the steps of transactions to a shard. For the thread that applies its entries. */
final class TransactionApplier {
  /** Far more commits than are under way at a time. */
  private static final int REMEMBERED = 1024;

  private final StorageDirectory directory;

  private final EngineState state;
  private final Checkpoints checkpoints;
  private final SegmentVersions segmentVersions;
  private final BufferAllocator allocator;

  /**
   * What the latest commits did, for a committer whose decision somebody else brought here. One
   * whose guard could not be tested is missing, so that it is not acknowledged.
   */
  private final Map<Long, WriteResult> counts = new HashMap<>();

  TransactionApplier(
      StorageDirectory directory,
      EngineState state,
      Checkpoints checkpoints,
      SegmentVersions segmentVersions,
      BufferAllocator allocator) {
    this.segmentVersions = segmentVersions;
    this.checkpoints = checkpoints;
    this.directory = directory;

    this.state = state;
    this.allocator = allocator;
  }

  StepOutcome apply(LogPosition position, Step step) {
    Transition transition;
    if (step instanceof Step.Stage stage) {
      transition = hold(position, stage);
    } else if (step instanceof Step.Apply apply) {
      transition = follow(position, apply);
    } else if (step instanceof Step.Purge purge) {
      state.adopt(purge.schemaId());
      state.beginPurge(position.sequenceNumber(), purge.time().orElse(0));
      transition = new Transition(state.transactions(), StepOutcome.DONE);
    } else if (step instanceof Step.Share share) {
      TransactionState before = state.transactions();
      TransactionState after = before.with(before.ledger().after(share.change(), position));
      transition = new Transition(after, StepOutcome.DONE);
    } else {
      transition = ((Step.Request) step).against(state.transactions());
    }
    state.advance(position, transition.transactions());
    return transition.outcome();
  }

  private Transition hold(LogPosition position, Step.Stage stage) {
    TransactionState transactions = state.transactions();
    Optional<Conflict> conflict = transactions.conflict(stage.header());
    if (conflict.isPresent()) {
      return new Transition(transactions, StepOutcome.refused(conflict.get()));
    }
    List<StagedPiece> pieces =
        stage.content().hasRemaining()
            ? List.of(StagedPiece.write(directory, position.sequenceNumber(), stage))
            : List.of();
    TransactionState after = transactions.holding(new HeldBatch(stage.header(), pieces));
    if (stage.header().role() == StagedBatchHeader.Role.UPLOAD) {
      after = after.with(after.ledger().withUpload(position));
    }
    // Whoever takes the lock has to finish the decisions before it.
    return stage.header().role() == StagedBatchHeader.Role.LOCK
        ? Transition.done(after)
        : new Transition(after, StepOutcome.DONE);
  }

  private Transition follow(LogPosition position, Step.Apply apply) {
    WriteResult last = null;
    for (CommitDecision decision : apply.decisions()) {
      if (decision.number() > state.transactions().applied()) {
        commit(position, decision, apply.rules())
            .ifPresent(done -> counts.put(decision.number(), done));
        counts.remove(decision.number() - REMEMBERED);
      }
      last = counts.get(decision.number());
    }
    return new Transition(state.transactions(), new StepOutcome(null, List.of(), null, last));
  }

  /** Whether a step brings or replaces whole segments, whose space only a checkpoint frees. */
  boolean isBulk(Step step) {
    return step instanceof Step.Apply apply
        && apply.decisions().stream()
            .anyMatch(each ->
                each.action() == CommitDecision.Action.REPLACE
                    || held(each).stream().anyMatch(HeldBatch::isSegment));
  }

  private List<HeldBatch> held(CommitDecision decision) {
    return state.transactions().held(decision.parts());
  }

  /** Segments are put together first, so that no checkpoint waits for that. */
  private Optional<WriteResult> commit(
      LogPosition position, CommitDecision decision, DocumentRules rules) {
    List<HeldBatch> parts = decision.changesRecords() ? held(decision) : List.of();
    if (parts.stream().anyMatch(HeldBatch::isSegment)) {
      // The copies from before a crash, beside which there may be no room for the new ones.
      checkpoints.deleteOrphans();
    }
    if (state.hasEvictedRows()) {
      parts.stream().filter(part -> !part.isSegment()).forEach(part -> fetchFor(part, rules));
    }
    Queue<SealedSegment> segments = new ArrayDeque<>();
    try {
      parts.stream().filter(HeldBatch::isSegment).forEach(part -> segments.add(assemble(part)));
      int schemaId = parts.stream().mapToInt(part -> part.header().schemaId()).max().orElse(0);
      AtomicBoolean isWhole = new AtomicBoolean(true);
      WriteResult done =
          state.commit(
              position,
              decision,
              schemaId,
              draft -> {
                change(draft, decision.action(), parts, segments, rules);
                isWhole.set(!draft.hasRefused());
              });
      return isWhole.get() ? Optional.of(done) : Optional.empty();
    } finally {
      segments.forEach(SealedSegment::release);
    }
  }

  private void fetchFor(HeldBatch part, DocumentRules rules) {
    for (StagedPiece piece : part.pieces()) {
      EntryBatch batch = read(part, piece).under(rules);
      try {
        new EvictedRows(state).fetchFor(batch);
      } finally {
        batch.changes().close();
      }
    }
  }

  private void change(
      ViewDraft draft,
      CommitDecision.Action action,
      List<HeldBatch> parts,
      Queue<SealedSegment> segments,
      DocumentRules rules) {
    if (action == CommitDecision.Action.REPLACE) {
      draft.clear();
    }
    try (KeyHolders holders = draft.holdersOf(segments)) {
      for (HeldBatch part : parts) {
        if (part.isSegment()) {
          draft.add(segments.remove(), holders, ForeignRows.read(part, directory), rules);
        } else {
          part.pieces().forEach(piece -> write(draft, read(part, piece).under(rules)));
        }
      }
    }
  }

  /** The changes in a piece, which the caller closes. For any thread that holds a view. */
  EntryBatch read(HeldBatch part, StagedPiece piece) {
    int schemaId = part.header().schemaId();
    List<Schema> layouts = state.schemas().batches(schemaId).schemas();
    String location = directory.location() + "/" + piece.file();
    return EntryBatchFormat.decode(piece.read(directory), layouts, allocator, location)
        .inSchema(schemaId);
  }

  /** Closes the batch. */
  private static void write(ViewDraft draft, EntryBatch batch) {
    try {
      List<BatchOutcome> outcomes = draft.write(List.of(batch));
      // No record passes a guard whose column is gone. Nothing else that could be refused is
      // staged: to stop is better than half a commit.
      if (batch.guard().isEmpty()) {
        outcomes.forEach(BatchOutcome::result);
      }
    } finally {
      batch.changes().close();
    }
  }

  /** Until a manifest names the segment the pieces stay, and a replay makes it again. */
  private SealedSegment assemble(HeldBatch part) {
    long id = state.takeSegmentId();
    try (SegmentAssembly assembly = SegmentAssembly.begin(directory, id)) {
      for (StagedPiece piece : part.filePieces()) {
        String file = piece.segmentFile().orElseThrow();
        piece.transferTo(bytes -> assembly.append(file, bytes), directory);
      }
      SchemaHistory schemas = state.schemas().history();
      return SealedSegment.open(
          directory,
          id,
          assembly.finish(segmentVersions, schemas.version(part.header().schemaId()), allocator),
          schemas,
          allocator,
          state.budget());
    }
  }
}
