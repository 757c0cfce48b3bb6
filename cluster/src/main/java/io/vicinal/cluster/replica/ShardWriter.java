package io.vicinal.cluster.replica;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Timestamps;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.AbsentVectors;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.leader.LeaderChannel;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.raft.entry.WriteOutcomes;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.WriteAccess;
import io.vicinal.cluster.write.CurrentAttempt;
import io.vicinal.cluster.write.WriteBudget;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.engine.write.WriteGuard;
import io.vicinal.core.transaction.DocumentRules;
import io.vicinal.core.transaction.ForeignRows;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Sends the changes of a shard to the leader of its log, which may be this node.
 *
 * @param name of the shard, for messages
 * @param group of its log
 * @param budget of writes that wait for that node
 * @param requireOpen throws once the shard takes no more writes
 * @param clock gives writes and commits their time
 * @param schema gives the present schema of the collection
 */
public record ShardWriter(
    String name,
    UUID group,
    LeaderChannel leader,
    WriteBudget budget,
    Runnable requireOpen,
    InstantSource clock,
    Supplier<CollectionSchema> schema)
    implements WriteAccess {
  /** The same limit as for a request that is forwarded to another node. */
  private static final int TIMEOUT_MINUTES = 10;

  @Override
  public CompletableFuture<WriteResult> write(EntryBatch batch) {
    requireOpen.run();
    if (batch.guard().isPresent()) {
      // An older leader would log what it cannot apply.
      leader.features().require(Feature.GUARDS, "a write by filter");
    }
    batch.transaction().ifPresent(this::requireKept);
    Kind kind = kind(batch);
    CompletableFuture<List<WriteResult>> written =
        kind == Kind.WRITE
            ? writeAll(List.of(batch.changes()), batch.schemaId())
            : write(
                kind, EntryBatchFormat.encode(withAttempt(batch).at(now()).under(documentRules())));
    return written.thenApply(results -> results.get(0));
  }

  @Override
  public boolean tellsLastWrite() {
    return leader.features().allows(Feature.TIMES);
  }

  @Override
  public boolean logsTimes() {
    return leader.features().isInUse(Feature.TIMES);
  }

  private OptionalLong now() {
    return logsTimes() ? OptionalLong.of(Timestamps.micros(clock.instant())) : OptionalLong.empty();
  }

  private boolean logsAttempts() {
    return leader.features().isInUse(Feature.WRITE_ATTEMPTS);
  }

  private Optional<WriteAttempt> attempt() {
    return CurrentAttempt.get().filter(any -> logsAttempts());
  }

  /** A transaction needs no fence, because its late copy is a replay. */
  private EntryBatch withAttempt(EntryBatch batch) {
    return batch.transaction().isPresent() ? batch : batch.by(attempt());
  }

  private Step withAttempt(Step step) {
    return step instanceof Step.Append append
        ? new Step.Append(append.parts(), append.time(), attempt())
        : step;
  }

  /** The rules of the collection, once all nodes can apply them. */
  private DocumentRules documentRules() {
    return leader.features().allows(Feature.DOCUMENT_RULES)
        ? DocumentRules.of(schema.get())
        : DocumentRules.BASIC;
  }

  /** No replacement is staged before extended batches are in use, so a rollback stays possible. */
  private Step withRules(Step step) {
    if (!(step instanceof Step.Apply apply) || apply.decisions().isEmpty()) {
      return step;
    }
    DocumentRules rules = documentRules();
    boolean mayReplace = leader.features().isInUse(Feature.EXTENDED_BATCHES);
    return new Step.Apply(apply.decisions(), mayReplace ? rules : rules.forPlainWrites());
  }

  private void requireKept(TransactionId transaction) {
    if (!transaction.properties().isEmpty()) {
      leader.features().require(Feature.TIMES, "a commit with properties");
    }
  }

  @Override
  public void requireReadable(WriteGuard guard, CollectionSchema schema) {
    if (guard.backfill().isPresent()) {
      leader.features().require(Feature.EMBEDDING_SOURCES, "a backfill");
    }
    guard
        .extension(schema)
        .map(part -> "a write by a filter with " + part)
        .ifPresent(what -> leader.features().require(Feature.EXTENDED_FILTERS, what));
  }

  @Override
  public CompletableFuture<List<WriteResult>> writeLeading(
      List<VectorSchemaRoot> batches, int schemaId) {
    requireOpen.run();
    return leader.features().allows(Feature.WRITE_ALL)
        ? writeAll(batches, schemaId)
        : inAgreedFormat(batches.get(0), first -> writeAll(List.of(first), schemaId));
  }

  @Override
  public <T> T inAgreedFormat(VectorSchemaRoot batch, Function<VectorSchemaRoot, T> call) {
    if (WriteBatches.hasMerge(batch)) {
      leader.features().require(Feature.EXTENDED_BATCHES, "a merge");
    }
    if (WriteBatches.hasVersionedDelete(batch)) {
      leader.features().require(Feature.EXTENDED_BATCHES, "a delete with a version");
    }
    if (WriteBatches.hasReplace(batch)) {
      leader.features().require(Feature.EXTENDED_BATCHES, "a replacement of a document");
    }
    return leader.features().allows(Feature.ABSENT_VECTORS)
        ? call.apply(batch)
        : AbsentVectors.filledUp(batch, call);
  }

  private CompletableFuture<List<WriteResult>> writeAll(
      List<VectorSchemaRoot> batches, int schemaId) {
    return leader.features().allows(Feature.WRITE_ALL)
        ? write(
            Kind.WRITE_ALL,
            LogEntry.encodeWrites(batches, schemaId, now(), documentRules(), attempt()))
        : write(
            Kind.WRITE, EntryBatchFormat.encode(EntryBatch.of(batches.get(0)).inSchema(schemaId)));
  }

  private CompletableFuture<List<WriteResult>> write(Kind kind, ByteBuffer body) {
    return send(new PeerRequest(kind, group, body), body.remaining())
        .thenApply(ShardWriter::written);
  }

  /** Sends a request with a deadline, which is long because records can wait for indexing. */
  private CompletableFuture<Applied> send(PeerRequest request, int recordBytes) {
    return budget
        .during(name, recordBytes, () -> leader.call(request))
        .copy()
        .orTimeout(TIMEOUT_MINUTES, TimeUnit.MINUTES)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure instanceof TimeoutException
                    ? new VicinalException(
                        ErrorCode.UNKNOWN_OUTCOME,
                        ("a write to %s was not applied within %d minutes;"
                                + " check its leader's disk and load")
                            .formatted(name, TIMEOUT_MINUTES),
                        failure)
                    : failure));
  }

  @Override
  public CompletableFuture<StepOutcome> step(Step step) {
    return submit(step).thenApply(applied -> StepEntries.outcome(applied.result()));
  }

  @Override
  public OptionalLong nextWriterEpoch() {
    Step withoutEffect = new Step.Finish(0);
    return logsAttempts()
        ? OptionalLong.of(FutureValue.of(submit(withoutEffect)).sequenceNumber())
        : OptionalLong.empty();
  }

  private CompletableFuture<Applied> submit(Step step) {
    requireOpen.run();
    if (step instanceof Step.Commit commit) {
      requireKept(commit.transaction());
    } else if (step instanceof Step.Purge) {
      leader.features().require(Feature.PURGES, "a purge");
    } else if (step instanceof Step.DeleteWriters) {
      leader.features().require(Feature.WRITER_ENTRIES, "deleting a writer");
    } else if (step instanceof Step.Stage stage && ForeignRows.isNamedBy(stage.segmentFile())) {
      leader.features().require(Feature.FOREIGN_ROWS, "a segment that was built before a split");
    } else if (step instanceof Step.Stage stage && StepEntries.stagesCells(stage)) {
      leader.features().require(Feature.IVF_CELLS, "a segment with an inverted file of version 2");
    }
    ByteBuffer entry = StepEntries.encode(withAttempt(withRules(step)).at(now())).encode();
    return send(
        new PeerRequest(Kind.STEP, group, entry),
        step instanceof Step.Stage ? entry.remaining() : 0);
  }

  private static Kind kind(EntryBatch batch) {
    if (batch.transaction().isPresent()) {
      return Kind.COMMIT;
    }
    return batch.isConditional() ? Kind.WRITE_CONDITIONALLY : Kind.WRITE;
  }

  private static List<WriteResult> written(Applied applied) {
    return WriteOutcomes.decode(applied.sequenceNumber(), applied.result()).stream()
        .map(BatchOutcome::result)
        .toList();
  }

  @Override
  public OptionalLong freeze(UUID split) {
    ByteBuffer entry = FreezeEntries.freeze(split).encode();
    Applied applied = FutureValue.of(leader.call(new PeerRequest(Kind.FREEZE, group, entry)));
    return Freeze.isRefusal(applied)
        ? OptionalLong.empty()
        : OptionalLong.of(applied.sequenceNumber());
  }

  /** Has changes wait for a leader no longer if the shard was split. */
  void end(CloseReason how) {
    if (how == CloseReason.SPLIT) {
      leader.end(() -> how.error(name));
    }
  }
}
