package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.engine.scan.ViewScan;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.core.transaction.StagedPiece;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the records that a commit would leave on this shard although its patches give them the
 * partition key of another. It is a dry run, used once by one thread.
 */
public final class DisplacedRecords {
  private final CollectionSchema schema;
  private final PendingCommit commit;
  private final List<SegmentView> before;
  private final List<HeldBatch> parts;
  private final BiFunction<HeldBatch, StagedPiece, EntryBatch> reader;
  private final KnownSchemas schemas;
  private final SchemaVersion version;
  private final BufferAllocator allocator;
  private final MemoryBudget budget;
  private final ShardKeys keys;

  /**
   * A run on a view, which the caller holds until {@link #scan} returns.
   *
   * @param view in the schema of the result, which is none earlier than that of any part
   * @param reader decodes a staged batch
   */
  public DisplacedRecords(
      KnownSchemas schemas,
      PendingCommit commit,
      EngineView view,
      BiFunction<HeldBatch, StagedPiece, EntryBatch> reader,
      BufferAllocator allocator,
      MemoryBudget budget) {
    this.schemas = schemas;
    this.version = view.schema();
    this.schema = version.schema();
    this.commit = commit;
    this.before = commit.mode() == CommitMode.REPLACE ? List.of() : view.segments();
    this.parts = view.transactions().held(commit.parts());
    this.reader = reader;
    this.allocator = allocator;
    this.budget = budget;
    this.keys = ShardKeys.of(schema);
  }

  /** The whole records, as the commit would leave them. */
  public BatchScan scan() {
    if (parts.stream().anyMatch(HeldBatch::isSegment)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a commit with segments and with patches of the partition key '%s'; commit them apart"
              .formatted(schema.partitionKey().orElseThrow()));
    }
    Set<RecordId> candidates = candidates();
    List<RowGroup> rowGroups = candidates.isEmpty() ? List.of() : displaced(candidates);
    Rows rows = Rows.of(rowGroups);
    rowGroups.forEach(RowGroup::release);
    return new ViewScan(
        rows::release,
        RowSelection.of(rows, new RoaringBitmap(), Optional.empty(), OptionalLong.empty()),
        VectorSchemaRoot.create(ArrowSchemas.records(schema), allocator),
        allocator);
  }

  /** The ids that may be here when a patch gives them a value of another shard. */
  private Set<RecordId> candidates() {
    String partitionKey = schema.partitionKey().orElseThrow();
    Set<RecordId> upserted = new HashSet<>();
    Set<RecordId> candidates = new LinkedHashSet<>();
    forEachBatch(staged -> {
      VectorSchemaRoot batch = staged.changes();
      ChangeColumn changes = ChangeColumn.of(batch);
      for (int row = 0; row < batch.getRowCount(); row++) {
        if (!changes.writes(row, partitionKey)) {
          continue;
        }
        StoredRow change = new StoredRow(batch, row);
        RecordId id = change.id();
        if (!changes.isPartial(row)) {
          upserted.add(id);
        } else if ((upserted.contains(id) || StoredRow.exists(before, id)) && isForeign(change)) {
          candidates.add(id);
        }
      }
    });
    return candidates;
  }

  /** Lends the staged batches to an action, one at a time and in the schema of the result. */
  private void forEachBatch(Consumer<EntryBatch> action) {
    for (HeldBatch part : parts) {
      for (StagedPiece piece : part.pieces()) {
        EntryBatch staged = reader.apply(part, piece);
        try (MappedBatches mapped = new MappedBatches(schemas, version, allocator)) {
          requireTestable(mapped, staged);
          action.accept(mapped.map(staged));
        } finally {
          staged.changes().close();
        }
      }
    }
  }

  /** The commit may come in an earlier schema, in which records still pass the guard. */
  private static void requireTestable(MappedBatches mapped, EntryBatch staged) {
    Optional<Conflict> conflict = mapped.conflict(staged);
    if (conflict.isPresent()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, conflict.get().message());
    }
  }

  private List<RowGroup> displaced(Set<RecordId> candidates) {

    List<ResolvedBatch> resolved = new ArrayList<>();
    try (RowGatherer displaced = new RowGatherer(schema, allocator);
        OpenRowGroups rowGroups = new OpenRowGroups()) {
      // Records that can move have no versions.
      TombstoneDraft none = new TombstoneDraft(Tombstones.NONE, 0);
      ChangeResolver resolution =
          new ChangeResolver(schema, before, rowGroups, none, allocator, budget);
      forEachBatch(staged -> {
        RowGroup changes = takeChanges(candidates, staged.changes());
        try {
          resolved.add(resolution.resolve(staged.with(changes.columns()), Set.of()));
        } finally {
          changes.release();
        }
      });
      candidates.forEach(
          id -> resolution.outcome(id).filter(this::isForeign).ifPresent(displaced::addRecord));
      return displaced.finish();
    } finally {
      resolved.forEach(ResolvedBatch::release);
    }
  }

  private RowGroup takeChanges(Set<RecordId> ids, VectorSchemaRoot batch) {
    BitSet rows = new BitSet();
    for (int row = 0; row < batch.getRowCount(); row++) {
      rows.set(row, ids.contains(Keys.id(WriteBatches.ids(batch), row)));
    }
    return RowGroupBuilder.copy(batch, rows, allocator);
  }

  private boolean isForeign(StoredRow row) {
    return KeyShards.of(keys.in(row.columns()).applyAsLong(row.row()), commit.shards())
        != commit.shard();
  }
}
