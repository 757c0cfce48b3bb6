package io.vicinal.core.engine.admission;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.engine.write.EvictedRows;
import io.vicinal.core.engine.write.MappedBatches;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Checks writes before they are logged. What it refuses reaches no replica, and what is in a log is
 * applied without it. It sees the applied records, not writes that are under way. Thread safe.
 */
public final class WriteAdmission {
  /** The batches that wait for evicted rows at once. No write budget counts their copies. */
  private static final int MOST_FETCHES = 4;

  private final Semaphore fetches = new Semaphore(MOST_FETCHES);
  private final EngineState state;
  private final KnownSchemas schemas;
  private final Map<Integer, BatchValidator> validators = new ConcurrentHashMap<>();

  public WriteAdmission(EngineState state) {

    this.state = state;
    this.schemas = state.schemas();
  }

  /**
   * Refuses a batch that the collection cannot hold, with its columns, operations, ids and vectors;
   * see {@link WriteBatches}.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, {@link ErrorCode#INVALID_RECORD},
   *     {@link ErrorCode#INVALID_VECTOR}, or as {@link #checkPatches} and {@link #checkMemory} do
   */
  public void check(EntryBatch batch) {
    validator(batch.schemaId()).validate(batch);
    state.account().refusal().ifPresent(refusal -> refuseNewRows(batch, refusal));
    new EvictedRows(state).fetchFor(batch);
    if (WriteBatches.isConditional(batch.changes())) {
      try (EngineView view = state.acquire()) {
        checkSizes(batch, view);
      }
    }
  }

  /** The properties of a schema, such as its models, change within a version. */
  @SuppressWarnings("ReferenceEquality")
  private BatchValidator validator(int schemaId) {
    CollectionSchema schema = schemas.version(schemaId).schema();
    BatchValidator known = validators.get(schemaId);
    if (known == null || known.schema() != schema) {
      known = new BatchValidator(schema);
      validators.put(schemaId, known);
    }
    return known;
  }

  /**
   * Checks what depends on the records, of a valid batch in its {@link EntryBatchFormat}.
   *
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} if a patch grows a record beyond 63 MiB;
   *     {@link ErrorCode#UNAVAILABLE} if the batch needs evicted rows, and the store is down
   */
  public void checkPatches(ByteBuffer message, int schemaId) {
    boolean hasPatches =
        !EntryBatchFormat.hasColumns(message, schemas.batches(schemaId).schema(), "a write");
    if (state.hasEvictedRows() && (hasPatches || EntryBatchFormat.hasGuard(message, "a write"))) {
      fetchRows(message, schemaId);
    }
    if (hasPatches) {
      decoded(
          message,
          schemaId,
          (batch, view) -> {
            if (WriteBatches.isConditional(batch.changes())) {
              checkSizes(batch, view);
            }
          });
    }
  }

  /** Not in turn with the other checks, which would all wait for the store. */
  private void fetchRows(ByteBuffer message, int schemaId) {
    fetches.acquireUninterruptibly();
    try {
      decode(message, schemaId, (batch, view) -> new EvictedRows(state).fetchFor(batch));
    } finally {
      fetches.release();
    }
  }

  /**
   * Refuses a valid batch in its {@link EntryBatchFormat} that adds rows, if the memory is full.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED}, naming the memory and the remedy
   */
  public void checkMemory(ByteBuffer message, int schemaId) {
    state
        .account()
        .refusal()
        .ifPresent(
            refusal -> decoded(message, schemaId, (batch, view) -> refuseNewRows(batch, refusal)));
  }

  /**
   * Throws a refusal if a valid batch in its {@link EntryBatchFormat} does more than delete.
   * Deletes with a version pass too, since their tombstones take little of a disk.
   */
  public void requireOnlyDeletes(ByteBuffer message, int schemaId, VicinalException refusal) {
    decoded(
        message,
        schemaId,
        (batch, view) -> {
          ChangeColumn changes = ChangeColumn.of(batch.changes());
          refuseRows(batch, row -> !changes.isDelete(row), refusal);
        });
  }

  /** Whether a valid batch in its {@link EntryBatchFormat} does nothing but delete. */
  public boolean onlyDeletes(ByteBuffer message, int schemaId) {
    AtomicBoolean isSo = new AtomicBoolean();
    decoded(
        message,
        schemaId,
        (batch, view) -> {
          ChangeColumn changes = ChangeColumn.of(batch.changes());
          isSo.set(IntStream.range(0, batch.changes().getRowCount()).allMatch(changes::isDelete));
        });
    return isSo.get();
  }

  private void refuseNewRows(EntryBatch batch, VicinalException refusal) {
    ChangeColumn changes = ChangeColumn.of(batch.changes());
    refuseRows(batch, row -> !changes.isDelete(row) || changes.isVersionedDelete(row), refusal);
  }

  /** A transaction that is repeated learns that it has committed, however little room there is. */
  private void refuseRows(EntryBatch batch, IntPredicate isRefused, VicinalException refusal) {
    if (IntStream.range(0, batch.changes().getRowCount()).anyMatch(isRefused)
        && batch.transaction().filter(state.transactions().writers()::haveCommitted).isEmpty()) {
      throw refusal;
    }
  }

  /**
   * Completes when the next write may be logged: at once, unless too many rows wait for their
   * graph. It never fails, and may complete in a thread that must not be kept long.
   */
  public CompletableFuture<Void> turn() {
    return state.indexer().turn();
  }

  /** One at a time: no write budget counts the copy. */
  private synchronized void decoded(
      ByteBuffer message, int schemaId, BiConsumer<EntryBatch, EngineView> check) {
    decode(message, schemaId, check);
  }

  private void decode(ByteBuffer message, int schemaId, BiConsumer<EntryBatch, EngineView> check) {
    // The view also keeps the allocator open.
    try (EngineView view = state.acquire()) {
      EntryBatch batch =
          EntryBatchFormat.decode(
                  message, schemas.batches(schemaId).schemas(), state.allocator(), "a write")
              .inSchema(schemaId);
      try {
        check.accept(batch, view);
      } finally {
        batch.changes().close();
      }
    }
  }

  private void checkSizes(EntryBatch batch, EngineView view) {
    boolean isReplay =
        batch.transaction().filter(view.transactions().writers()::haveCommitted).isPresent();
    if (!isReplay) {
      SchemaVersion newer = schemas.version(Math.max(batch.schemaId(), view.schema().id()));
      try (MappedBatches mapped = new MappedBatches(schemas, newer, state.allocator());
          PatchLimit limit =
              new PatchLimit(newer.schema().fieldNames(), view.as(newer).segments())) {
        limit.check(mapped.map(batch).changes());
      }
    }
  }
}
