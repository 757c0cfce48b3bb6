package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.api.TransactionId;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.key.Keys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.transaction.AttemptFences;
import io.vicinal.core.transaction.Conflict;
import io.vicinal.core.transaction.DocumentRules;
import io.vicinal.core.transaction.Writers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.roaringbitmap.RoaringBitmap;

/** Builds the segments of the next view, which no reader sees yet. For one thread. */
public final class ViewDraft implements AutoCloseable {
  /** The documents of so many rows of a segment are looked up in one scan. */
  private static final int ROWS_PER_LOOKUP = 4096;

  private final long sequenceNumber;
  private final GrowingSegment growing;
  private final KnownSchemas schemas;
  private final SchemaVersion version;
  private final CollectionSchema schema;
  private final Schema columns;
  private final TombstoneDraft tombstones;
  private final BufferAllocator allocator;
  private final MemoryBudget budget;
  private final List<SealedSegment> added = new ArrayList<>();
  private final List<OverlayDraft> overlays = new ArrayList<>();
  private final OpenRowGroups rowGroups = new OpenRowGroups();
  private List<SegmentView> segments;
  private Writers writers;
  private AttemptFences fences;
  private long upserted;
  private long deleted;
  private boolean hasRefused;

  /**
   * A draft that begins as a view.
   *
   * @param sequenceNumber of the entry that makes the changes
   * @param growing in a schema that is none earlier than that of any change
   * @param budget for the indexes that find the chunks of documents
   */
  ViewDraft(
      long sequenceNumber,
      EngineView before,
      GrowingSegment growing,
      KnownSchemas schemas,
      TombstoneDraft tombstones,
      BufferAllocator allocator,
      MemoryBudget budget) {
    this.tombstones = tombstones;
    this.sequenceNumber = sequenceNumber;
    this.segments = before.segments();
    this.writers = before.transactions().writers();
    this.fences = before.transactions().fences();
    this.growing = growing;
    this.schemas = schemas;
    this.version = growing.schema();
    this.schema = version.schema();
    this.columns = growing.columns();
    this.allocator = allocator;
    this.budget = budget;
  }

  /** Applies batches, one after the other. */
  public List<BatchOutcome> write(List<EntryBatch> batches) {
    List<ResolvedBatch> resolved = new ArrayList<>();
    try (MappedBatches mapped = new MappedBatches(schemas, version, allocator)) {
      resolve(batches, mapped, resolved);
      List<BatchOutcome> outcomes = new ArrayList<>();
      if (resolved.stream().allMatch(batch -> batch.filledField().isEmpty())) {
        outcomes.addAll(apply(resolved));
      } else {
        // Where a record is depends on the batches before.
        for (ResolvedBatch batch : resolved) {
          outcomes.add(
              batch.filledField().isPresent() ? fill(batch) : apply(List.of(batch)).get(0));
        }
      }
      for (BatchOutcome outcome : outcomes) {
        upserted += outcome.counts().upserted();
        deleted += outcome.counts().deleted();
        hasRefused |= outcome.conflict().isPresent();
      }
      return outcomes;
    } finally {
      resolved.forEach(ResolvedBatch::release);
    }
  }

  private List<BatchOutcome> apply(List<ResolvedBatch> resolved) {
    EntryApplier entry = new EntryApplier(sequenceNumber, segments, growing);
    entry.appendRows(
        resolved.stream().flatMap(batch -> batch.changes().stream()).toList(),
        schema,
        columns,
        allocator);
    List<BatchOutcome> outcomes = new ArrayList<>();
    resolved.forEach(batch -> outcomes.add(entry.applyChanges(batch)));
    segments = entry.outcome();
    return outcomes;
  }

  /** Applies a batch of a backfill. Only the records that no overlay takes are written again. */
  private BatchOutcome fill(ResolvedBatch batch) {
    VectorSchemaRoot records = batch.changes().orElseThrow();
    OverlayDraft draft =
        new OverlayDraft(segments, version, batch.filledField().orElseThrow(), allocator, budget);
    overlays.add(draft);
    BitSet declined = draft.take(records);
    segments = draft.outcome();
    if (!declined.isEmpty()) {
      RowGroup moved = RowGroupBuilder.copy(records, declined, allocator);
      try {
        apply(List.of(ResolvedBatch.plain(moved.columns())));
      } finally {
        moved.release();
      }
    }
    return BatchOutcome.of(new WriteResult(sequenceNumber, records.getRowCount(), 0));
  }

  /** Adds what each batch comes to after those before it. */
  private void resolve(
      List<EntryBatch> batches, MappedBatches mapped, List<ResolvedBatch> resolved) {
    BiFunction<EntryBatch, Set<String>, ResolvedBatch> resolution =
        ChangeResolver.isNeeded(schema, batches)
            ? resolution(resolver())
            : (batch, laterColumns) -> ResolvedBatch.plain(batch.changes());
    for (EntryBatch batch : batches) {
      ResolvedBatch next =
          batch
              .transaction()
              .flatMap(this::leftOut)
              .or(() ->
                  batch
                      .attempt()
                      .flatMap(fences::conflict)
                      .or(() -> mapped.conflict(batch))
                      .map(why -> ResolvedBatch.refused(why.code(), why.message())))
              .orElseGet(() -> resolution.apply(mapped.map(batch), mapped.laterColumns(batch)));
      resolved.add(next);
      fences = batch.attempt().map(fences::after).orElse(fences);
      if (next.changes().isPresent() && batch.transaction().isPresent()) {
        writers = writers.after(batch.transaction().get(), batch.time());
      }
    }
  }

  private BiFunction<EntryBatch, Set<String>, ResolvedBatch> resolution(ChangeResolver resolver) {
    return (batch, laterColumns) -> {
      Optional<String> field = OverlayDraft.fieldOf(batch, version, schemas.history().current());
      return resolver.resolve(batch, laterColumns).filling(field);
    };
  }

  AttemptFences fences() {
    return fences;
  }

  private ChangeResolver resolver() {
    return new ChangeResolver(
        schema, SegmentView.as(segments, version), rowGroups, tombstones, allocator, budget);
  }

  /** What becomes of a transaction whose changes are not even looked at. */
  private Optional<ResolvedBatch> leftOut(TransactionId transaction) {
    Optional<Conflict> conflict = writers.conflict(transaction, Writers.UNCLAIMED);
    if (conflict.isPresent()) {
      return conflict.map(why -> ResolvedBatch.refused(why.code(), why.message()));
    }
    return writers.haveCommitted(transaction)
        ? Optional.of(ResolvedBatch.REPLAY)
        : Optional.empty();
  }

  /** Prepares to {@link #add} all these segments, in this order. The caller closes the result. */
  public KeyHolders holdersOf(Collection<SealedSegment> staged) {
    return KeyHolders.of(segments, staged, budget);
  }

  /**
   * Upserts the rows of a segment, whose ids all differ, by taking it over.
   *
   * @param holders of the segments that this draft adds, among which this one is the next
   * @param foreign the rows that other shards take; they are deleted here from the start
   */
  public void add(SealedSegment segment, KeyHolders holders, BitSet foreign, DocumentRules rules) {
    added.add(segment);
    ChangeResolver resolution = resolver();
    Deletions replaced = new Deletions(segments);
    Function<RecordId, OptionalInt> holder = id -> holder(id, holders);
    RoaringBitmap outdated = new RoaringBitmap();
    Rows rows = new SegmentView(segment, segment.rows(), outdated).as(version).rows();
    try (OpenRowGroups own = new OpenRowGroups()) {
      IntFunction<StoredRow> rowAt =
          row -> {
            own.trim();
            return StoredRow.of(rows, row, own);
          };
      for (int next = 0; next < rows.count(); next += ROWS_PER_LOOKUP) {
        int from = next;
        int to = Math.min(rows.count(), from + ROWS_PER_LOOKUP);
        Predicate<StoredRow> isOutdated =
            resolution.outdatedAmong(
                () -> IntStream.range(from, to).mapToObj(rowAt).map(StoredRow::id).toList(),
                rules,
                holder);
        for (int row = from; row < to; row++) {
          StoredRow stored = rowAt.apply(row);
          RecordId id = stored.id();
          if (foreign.get(row)) {
            outdated.add(row);
            // A mutable partition key may have kept the record here until now.
            holder.apply(id).ifPresent(place -> replaced.deleteIn(place, id));
          } else if (isOutdated.test(stored)) {
            outdated.add(row);
          } else {
            holder.apply(id).ifPresent(place -> replaced.deleteIn(place, id));
            upserted++;
          }
        }
      }
    }
    segments = new ArrayList<>(replaced.applied());
    segments.add(segments.size() - 1, new SegmentView(segment, segment.rows(), outdated));
  }

  /** The place of the segment that has the present record of an id of the next staged segment. */
  private OptionalInt holder(RecordId id, KeyHolders holders) {
    return holders
        .before(segments.size() - 1, Keys.of(id))
        .filter(place -> segments.get(place).holds(id))
        .findFirst();
  }

  /** Deletes every record, and forgets all versions. The next checkpoint drops their segments. */
  public void clear() {
    tombstones.clear();
    deleted += segments.stream().mapToLong(SegmentView::liveRows).sum();
    segments = segments.stream().map(SegmentView::emptied).toList();
  }

  /** The writers after the batches. */
  Writers writers() {
    return writers;
  }

  /** Whether some batch was refused, and so has had no effect. */
  public boolean hasRefused() {
    return hasRefused;
  }

  /** What all changes have done. */
  WriteResult counts() {
    return new WriteResult(sequenceNumber, upserted, deleted);
  }

  /** The segments, of which the caller takes over those that were added. */
  List<SegmentView> finish() {
    added.clear();
    return segments;
  }

  @Override
  public void close() {
    rowGroups.close();
    overlays.forEach(OverlayDraft::close);
    added.forEach(SealedSegment::release);
  }
}
