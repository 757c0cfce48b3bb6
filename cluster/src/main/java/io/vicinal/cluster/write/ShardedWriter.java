package io.vicinal.cluster.write;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.admission.BatchValidator;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.WriteGuard;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Writes to one shard layout of a collection: validates a batch and routes its rows to their
 * shards.
 *
 * <p>Each call goes to the writer of the newest layout. A write that a split refuses had no effect.
 * It waits, and is retried until the new shards take it, or the old ones if the split is cancelled.
 * Thread safe.
 */
public final class ShardedWriter {
  private final CollectionSpec spec;
  private final int schemaId;
  private final List<ShardAccess> shards;
  private final DatabaseMemory memory;
  private final LayoutEpoch<ShardedWriter> epoch;
  private final Function<EntryBatch, WriteResult> commitAcrossShards;
  private final WriteBatches batches;
  private final BatchValidator validator;

  /**
   * The writer of a layout.
   *
   * @param schemaId the version of that specification's schema, in which batches are logged
   * @param shards in their order; an element is replaced when its shard moves
   * @param commitAcrossShards runs both phases of a commit of one batch
   */
  public ShardedWriter(
      CollectionSpec spec,
      int schemaId,
      List<ShardAccess> shards,
      DatabaseMemory memory,
      LayoutEpoch<ShardedWriter> epoch,
      Function<EntryBatch, WriteResult> commitAcrossShards) {
    this.spec = spec;
    this.schemaId = schemaId;
    this.shards = shards;
    this.memory = memory;
    this.epoch = epoch;
    this.commitAcrossShards = commitAcrossShards;
    this.batches = WriteBatches.of(spec.schema());
    this.validator = new BatchValidator(spec);
  }

  /** Applies mutations in their order; on all shards or none if they are a transaction. */
  public WriteResult write(List<Mutation> mutations, Optional<TransactionId> transaction) {
    return follow(layout -> layout.encodeAndSubmit(mutations, transaction, Optional.empty()));
  }

  /** Applies deletes and patches to those of their records that pass a guard. */
  public WriteResult write(List<Mutation> mutations, WriteGuard guard) {
    return follow(
        layout -> layout.encodeAndSubmit(mutations, Optional.empty(), Optional.of(guard)));
  }

  /** Applies a batch that has the columns of this layout's schema. */
  public WriteResult writeBatch(VectorSchemaRoot batch) {
    return follow(layout -> submitTo(layout, batch, EntryBatch::of));
  }

  /** As {@link #writeBatch}, as an idempotent transaction. */
  public WriteResult commitBatch(TransactionId transaction, VectorSchemaRoot batch) {
    return follow(layout -> submitTo(layout, batch, all -> EntryBatch.of(transaction, all)));
  }

  /** Applies the first batch, and as many of the next as can share its log entry. */
  public List<WriteResult> writeLeading(List<VectorSchemaRoot> batches) {
    return follow(layout ->
        hasSameSchema(layout)
            ? layout.submitLeading(batches)
            : List.of(submitTo(layout, batches.get(0), EntryBatch::of)));
  }

  private <T> T follow(Function<ShardedWriter, T> call) {
    return LayoutEpoch.follow(this::newest, layout -> layout.epoch, call);
  }

  private ShardedWriter newest() {
    return epoch.next().map(ShardedWriter::newest).orElse(this);
  }

  private boolean hasSameSchema(ShardedWriter layout) {
    return layout.spec.schema().equals(spec.schema());
  }

  /** A split may have changed the columns; see {@link io.vicinal.core.catalog.SplitAlteration}. */
  private WriteResult submitTo(
      ShardedWriter layout, VectorSchemaRoot batch, Function<VectorSchemaRoot, EntryBatch> entry) {
    return hasSameSchema(layout)
        ? layout.submit(entry.apply(batch))
        : layout.batches.completed(batch, all -> layout.submit(entry.apply(all)));
  }

  /** Writes the vectors of a backfill, under {@link WriteGuard#ofBackfill}. */
  public WriteResult fill(EmbeddingSource source, List<VectorFill> fills) {
    List<Mutation> patches =
        fills.stream()
            .<Mutation>map(fill ->
                new Mutation.Patch(VectorRecord.of(fill.id(), source.field(), fill.vector())))
            .toList();
    patches.forEach(patch -> patch.check(spec.schema()));
    retainMemory();
    try (VectorSchemaRoot batch = batches.encode(patches, memory.allocator())) {
      VarCharVector texts = (VarCharVector) batch.getVector(source.column());
      texts.reset();
      for (int row = 0; row < fills.size(); row++) {
        texts.setSafe(row, fills.get(row).text().getBytes(StandardCharsets.UTF_8));
      }
      texts.setValueCount(fills.size());
      EntryBatch entry =
          new EntryBatch(batch, Optional.empty(), Optional.of(WriteGuard.ofBackfill(source)));
      return follow(layout -> submitTo(layout, batch, entry::with));
    } finally {
      memory.release();
    }
  }

  private WriteResult encodeAndSubmit(
      List<Mutation> mutations, Optional<TransactionId> transaction, Optional<WriteGuard> guard) {

    mutations.forEach(mutation -> mutation.check(spec.schema()));
    if (mutations.isEmpty() && transaction.isEmpty()) {
      return new WriteResult(sequenceNumber(), 0, 0);
    }
    retainMemory();
    // A write that waits for a split is encoded for each attempt.
    try (RequestMeter attempt = RequestMeter.current().part();
        VectorSchemaRoot batch =
            attempt.call(() -> batches.encodeCompact(mutations, memory.allocator()))) {
      return submit(new EntryBatch(batch, transaction, guard));
    } finally {
      memory.release();
    }
  }

  private List<WriteResult> submitLeading(List<VectorSchemaRoot> batches) {

    List<VectorSchemaRoot> together =
        shards.size() == 1 && batches.size() > 1
            ? batches.stream().takeWhile(this::canShareAnEntry).toList()
            : List.of();
    if (!together.isEmpty()) {
      try {
        return FutureValue.of(shards.get(0).writer().writeLeading(together, schemaId));
      } catch (VicinalException e) {
        // There may be memory for the first alone, or it may only delete.
        if (e.code() != ErrorCode.OVERLOADED) {
          throw e;
        }
      }
    }
    return List.of(submit(EntryBatch.of(batches.get(0))));
  }

  /** Patches and conditions can fail when they are applied, and the next batch would not. */
  private boolean canShareAnEntry(VectorSchemaRoot batch) {
    if (batch.getRowCount() == 0 || WriteBatches.isConditional(batch)) {
      return false;
    }
    try {
      validator.validate(batch);
      return true;
    } catch (VicinalException e) {
      // It is refused when it is the first.
      return false;
    }
  }

  private WriteResult submit(EntryBatch batch) {
    batch.guard().ifPresent(guard -> shards.get(0).writer().requireReadable(guard, spec.schema()));
    return shards
        .get(0)
        .writer()
        .inAgreedFormat(batch.changes(), agreed -> route(batch.with(agreed).inSchema(schemaId)));
  }

  private WriteResult route(EntryBatch batch) {

    boolean needsCommit =
        batch.transaction().isPresent()
            || (spec.schema().hasMutablePartitionKey() && !batch.isEmpty());
    if (needsCommit && shards.size() > 1) {
      return commitAcrossShards.apply(batch);
    }
    validator.validate(batch);
    if (batch.isEmpty()) {
      return new WriteResult(sequenceNumber(), 0, 0);
    }
    if (shards.size() == 1) {
      return FutureValue.of(shards.get(0).writer().write(batch));
    }
    retainMemory();
    try {
      ShardedWrite write = ShardedWrite.submit(spec, shards, batch, memory.allocator());
      return write
          .admitted(shards, batch, memory.allocator())
          .resent(
              epoch,
              batch.changes(),
              memory.allocator(),
              part -> follow(layout -> submitTo(layout, part, batch::with)))
          .outcome(() -> newest().sequenceNumber());
    } finally {
      memory.release();
    }
  }

  private void retainMemory() {
    if (!memory.tryRetain()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "collection '" + spec.name() + "' is closed");
    }
  }

  private long sequenceNumber() {
    return epoch.sequenceBase() + shards.stream().mapToLong(ShardAccess::appliedSequence).sum();
  }
}
