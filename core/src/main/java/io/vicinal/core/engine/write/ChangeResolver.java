package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.key.Keys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.transaction.DocumentRules;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Turns what depends on the present records into plain changes: a patch or a merge becomes the
 * whole record, a replacement deletes the chunks that it does not write, a record that is older
 * than the present one or than its tombstone is left out, as is a change whose record fails the
 * guard, and a batch with a condition that is not met has no changes at all.
 *
 * <p>It is done when an entry is applied, and not before it is logged, so that writers need not
 * wait for each other. What comes out depends on nothing but the log up to the entry: a replay
 * comes to the same. For one thread, for one entry.
 */
final class ChangeResolver {
  private final CollectionSchema schema;
  private final Schema columns;
  private final List<EmbeddingSource> sources;
  private final PendingRecords records;
  private final BufferAllocator allocator;
  private final MemoryBudget budget;

  /**
   * A resolution against the records of some segments. These and the open row groups stay the
   * caller's.
   */
  ChangeResolver(
      CollectionSchema schema,
      List<SegmentView> before,
      OpenRowGroups rowGroups,
      TombstoneDraft tombstones,
      BufferAllocator allocator,
      MemoryBudget budget) {
    this.schema = schema;
    this.columns = ArrowSchemas.writes(schema);
    this.sources = EmbeddingSource.allIn(schema);
    this.records = new PendingRecords(schema, before, rowGroups, tombstones);
    this.allocator = allocator;
    this.budget = budget;
  }

  /** Whether any of these batches is not plain. */
  static boolean isNeeded(CollectionSchema schema, List<EntryBatch> batches) {
    return schema.versionField().isPresent()
        || batches.stream().anyMatch(EntryBatch::isConditional);
  }

  /**
   * The plain changes of the next batch of the entry. They are read by later calls: the caller
   * releases them after the last.
   *
   * @param laterColumns those that were added after the schema in which the batch was written
   */
  ResolvedBatch resolve(EntryBatch batch, Set<String> laterColumns) {
    // What is logged must be applied, even if this thread's request is refused or abandoned.
    return RequestMeter.none().call(() -> resolveRows(batch, laterColumns));
  }

  private ResolvedBatch resolveRows(EntryBatch entry, Set<String> laterColumns) {
    VectorSchemaRoot batch = entry.changes();
    Optional<Predicate<StoredRow>> guard = entry.guard().map(each -> each.bind(schema));
    Optional<String> compared =
        entry.guard().flatMap(WriteGuard::backfill).map(WriteGuard.Backfill::column);
    DocumentResolver documents =
        new DocumentResolver(
            schema, entry.rules(), records, DocumentChunks.of(entry, schema, records, budget));
    Set<RecordId> removed = new HashSet<>();
    ChangeColumn changes = ChangeColumn.of(batch);
    try (ResolvedRows rows = new ResolvedRows(batch, columns, sources, allocator)) {
      for (int row = 0, next; row < batch.getRowCount(); row = next) {
        StoredRow change = new StoredRow(batch, row);
        if (changes.isReplace(row)) {
          next = WriteBatches.endOfChunks(schema, batch, row);
          removed.addAll(documents.replace(change, next, laterColumns, rows));
          continue;
        }
        next = row + 1;
        RecordId id = Keys.id(WriteBatches.ids(batch), row);
        Optional<StoredRow> present = records.find(id);
        if (guard.isPresent() && present.map(records::verified).filter(guard.get()).isEmpty()) {
          continue;
        }
        if (compared.isPresent()
            && !ResolvedRows.haveSameText(
                change, records.verified(present.orElseThrow()), compared.get())) {
          continue;
        }
        Optional<String> conflict = conflict(id, WriteBatches.condition(batch, row), present);
        if (conflict.isPresent()) {
          records.discardBatch();
          return ResolvedBatch.refused(ErrorCode.CONDITION_FAILED, conflict.get());
        }
        if (changes.isDelete(row)) {
          delete(id, change, changes, present, rows);
          documents.changed(id);
        } else if (present.isPresent()) {
          update(id, change, changes, present.get(), rows);
          documents.changed(id);
        } else {
          insert(id, change, changes, documents, rows);
        }
      }
      removed.removeIf(id -> records.find(id).isPresent());
      records.commitBatch();
      return ResolvedBatch.of(rows.finish(), removed);
    }
  }

  private void delete(
      RecordId id,
      StoredRow change,
      ChangeColumn changes,
      Optional<StoredRow> present,
      ResolvedRows rows) {
    if (changes.isVersionedDelete(change.row())) {
      if (present.isPresent() && records.isOlder(change, present.get())) {
        return;
      }
      records.addTombstone(id, records.version(change).orElseThrow());
    }
    rows.append(change);
    records.remove(id);
  }

  private void update(
      RecordId id, StoredRow change, ChangeColumn changes, StoredRow present, ResolvedRows rows) {
    if (writesVersion(change, changes) && records.isOlder(change, present)) {
      return;
    }
    records.put(
        id,
        changes.isPartial(change.row())
            ? appendPartial(change, List.of(), records.verified(present), rows)
            : rows.append(change));
  }

  private void insert(
      RecordId id,
      StoredRow change,
      ChangeColumn changes,
      DocumentResolver documents,
      ResolvedRows rows) {
    boolean isPartial = changes.isPartial(change.row());
    OptionalLong version =
        writesVersion(change, changes) ? records.version(change) : OptionalLong.empty();
    if ((isPartial && !changes.isMerge(change.row())) || isOutdated(id, version, documents)) {
      return;
    }
    StoredRow inserted =
        isPartial
            ? appendPartial(change, schema.key().names(), rows.nulls(), rows)
            : rows.append(change);
    records.put(id, inserted);
    documents.added(id, inserted);
  }

  private boolean writesVersion(StoredRow change, ChangeColumn changes) {
    return schema.versionField().isPresent()
        && changes.writes(change.row(), schema.versionField().get());
  }

  /** Whether a write of an absent record is no newer than a delete, or older than its document. */
  private boolean isOutdated(RecordId id, OptionalLong version, DocumentResolver documents) {
    return schema.versionField().isPresent()
        && (records.isDeleted(id, version) || documents.outdates(id, version));
  }

  /** Appends a former record with the fields of a patch or a merge, and with some more columns. */
  private StoredRow appendPartial(
      StoredRow change, List<String> more, StoredRow former, ResolvedRows rows) {
    Set<String> fields = new HashSet<>(WriteBatches.fields(change.columns(), change.row()));
    fields.addAll(more);
    fields.add(WriteBatches.operations(change.columns()).getName());
    fields.add(schema.idColumn());
    return rows.append(change, former, column -> !fields.contains(column));
  }

  /** The record of an id after the batches so far. */
  Optional<StoredRow> outcome(RecordId id) {
    return records.find(id).map(records::verified);
  }

  /**
   * Tells which of some whole records are older than the present ones of their ids, were deleted
   * since, or are older than their documents.
   *
   * @param ids of those records; asked for only if the rules need them
   * @param holders the place of the segment that has the present record of an id, if any has
   */
  Predicate<StoredRow> outdatedAmong(
      Supplier<List<RecordId>> ids, DocumentRules rules, Function<RecordId, OptionalInt> holders) {
    if (schema.versionField().isEmpty()) {
      return row -> false;
    }
    List<RecordId> chunks = rules == DocumentRules.WHOLE_DOCUMENTS ? ids.get() : List.of();
    DocumentResolver documents =
        new DocumentResolver(
            schema, rules, records, DocumentChunks.around(chunks, schema, records, budget));
    return row -> {
      OptionalInt holder = holders.apply(row.id());
      return holder.isPresent()
          ? records.isOlder(row, records.findIn(holder.getAsInt(), row.id()).orElseThrow())
          : isOutdated(row.id(), records.version(row), documents);
    };
  }

  private Optional<String> conflict(RecordId id, Condition condition, Optional<StoredRow> present) {
    return switch (condition.kind()) {
      case NONE -> Optional.empty();
      case ABSENT ->
          present.map(row -> "record " + id + " exists; it was to be written only if it does not");
      case VERSION -> {
        String wanted = "; it was to be changed only if its version is " + condition.version();
        if (present.isEmpty()) {
          yield Optional.of("there is no record " + id + wanted);
        }
        OptionalLong version = records.version(present.get());
        yield version.isPresent() && version.getAsLong() == condition.version()
            ? Optional.empty()
            : Optional.of("record " + id + " has " + describe(version) + wanted);
      }
    };
  }

  private static String describe(OptionalLong version) {
    return version.isPresent() ? "version " + version.getAsLong() : "no version";
  }
}
