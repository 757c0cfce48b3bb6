package io.vicinal.cluster.recover;

import io.vicinal.cluster.raft.entry.EntrySlices;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Follows a shard's log as its state machine would, without the records: it tells which
 * transactions and snapshots the shard ends with, and writes nothing. For one thread.
 */
final class ShardPreview {

  private final ShardSource source;
  private final EntrySlices slices = new EntrySlices();
  private final Freeze freeze;
  private final Set<String> snapshots = new TreeSet<>();
  private TransactionState transactions;
  private LogPosition end;

  private ShardPreview(ShardSource source) {
    this.source = source;
    this.transactions = source.state().manifest().transactions();
    this.freeze = new Freeze("shard " + source.shard(), this::isSettled);
    this.end = source.state().position();
  }

  static ShardPreview of(ShardSource source) {
    ShardPreview preview = new ShardPreview(source);
    source.state().snapshots().forEach(each -> preview.snapshots.add(each.description().name()));
    preview.end = source.log().replay(preview.end, preview::follow);
    return preview;
  }

  ShardSource source() {
    return source;
  }

  /** The last entry that can be applied: the next one, if any, names a schema that is lost. */
  LogPosition end() {
    return end;
  }

  /** Without the pieces that the log has staged. */
  TransactionState transactions() {
    return transactions;
  }

  Set<String> snapshots() {
    return snapshots;
  }

  private boolean isSettled() {
    return transactions.isSettled();
  }

  private boolean follow(LogPosition position, ByteBuffer data) {
    LogEntry entry = source.log().decode(position, data);
    String location = source.log().location(position);
    if (freeze.refuses(entry.type())) {
      slices.clear();
      return true;
    }
    switch (entry.type()) {
      case SLICE -> {
        ByteBuffer whole = slices.add(entry, location);
        return whole == null || follow(position, whole);
      }
      case WRITE -> {
        slices.clear();
        return entry.parts().stream()
            .allMatch(part -> isKnown(EntryBatchFormat.schemaId(part, location)));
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
        return follow(StepEntries.decode(entry, location));
      }
      case KEEP_SNAPSHOT -> snapshots.add(SnapshotEntries.named(entry, location).name());
      case FORGET_SNAPSHOT -> snapshots.remove(SnapshotEntries.named(entry, location).name());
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
          CHANGE_NODES -> {
        // It changes neither transactions nor snapshots.
      }
    }
    return true;
  }

  private boolean follow(Step step) {
    if (step instanceof Step.Stage stage) {
      if (transactions.conflict(stage.header()).isEmpty()) {
        transactions = transactions.holding(new HeldBatch(stage.header(), List.of()));
      }
    } else if (step instanceof Step.Apply apply) {
      if (!apply.decisions().stream().allMatch(this::hasKnownSchemas)) {
        return false;
      }
      for (CommitDecision decision : apply.decisions()) {
        if (decision.number() > transactions.applied()) {
          transactions = transactions.applying(decision);
        }
      }
    } else if (step instanceof Step.Request request) {
      transactions = request.against(transactions).transactions();
    } else if (step instanceof Step.Purge purge) {
      return isKnown(purge.schemaId());
    }
    return true;
  }

  private boolean hasKnownSchemas(CommitDecision decision) {
    return transactions.held(decision.parts()).stream()
        .allMatch(part -> isKnown(part.header().schemaId()));
  }

  private boolean isKnown(int schemaId) {
    return source.entry().schemas().has(schemaId);
  }
}
