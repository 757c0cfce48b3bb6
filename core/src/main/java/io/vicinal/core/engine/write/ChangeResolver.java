package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.ReplaceRules;
import io.vicinal.api.internal.RequestMeter;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.ChunkBuilder;
import io.vicinal.core.segment.Keys;
import io.vicinal.core.segment.OpenChunks;
import io.vicinal.core.segment.RowVerifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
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
  private final List<SegmentView> before;
  private final TombstoneDraft tombstones;
  private final BufferAllocator allocator;
  private final MemoryBudget budget;
  private final OpenChunks chunks;
  private final RowVerifier verifier = new RowVerifier();

  /** What batches of the entry made of records; empty where they deleted one. */
  private final Map<RecordId, Optional<StoredRow>> changed = new HashMap<>();

  /**
   * A resolution against the records of some segments. These and the open chunks stay the caller's.
   */
  ChangeResolver(
      CollectionSchema schema,
      List<SegmentView> before,
      OpenChunks chunks,
      TombstoneDraft tombstones,
      BufferAllocator allocator,
      MemoryBudget budget) {
    this.budget = budget;
    this.tombstones = tombstones;
    this.schema = schema;
    this.columns = ArrowSchemas.writes(schema);
    this.before = before;
    this.chunks = chunks;
    this.allocator = allocator;
  }

  /** Whether any of these batches is not plain. */
  static boolean isNeeded(CollectionSchema schema, List<EntryBatch> batches) {
    return schema.versionField().isPresent()
        || batches.stream().anyMatch(EntryBatch::isConditional);
  }

  /**
   * The plain changes of the next batch of the entry. They are read by later calls: the caller
   * releases them after the last.
   */
  ResolvedBatch resolve(EntryBatch batch) {
    // What is logged must be applied, even if this thread's request is refused or abandoned.
    return RequestMeter.none()
        .call(() -> resolve(batch.changes(), batch.guard().map(guard -> guard.bind(schema))));
  }

  private ResolvedBatch resolve(VectorSchemaRoot batch, Optional<Predicate<StoredRow>> guard) {
    Map<RecordId, Optional<StoredRow>> changedHere = new HashMap<>();
    // A batch that is refused leaves no tombstone.
    Map<RecordId, Long> deletedHere = new HashMap<>();
    Set<RecordId> removed = new HashSet<>();
    DocumentChunks documents = DocumentChunks.of(batch, schema, before, changed.keySet(), budget);
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    try (ChunkBuilder plain =
            ChunkBuilder.forRowsOf(batch, columns, batch.getRowCount(), allocator);
        NullRow nulls = new NullRow(columns, allocator)) {
      for (int row = 0, next; row < batch.getRowCount(); row = next) {
        StoredRow change = new StoredRow(batch, row);
        if (changes.isReplace(row)) {
          next = WriteBatches.endOfChunks(schema, batch, row);
          removed.addAll(replace(change, next, documents, changedHere, deletedHere, nulls, plain));
          continue;
        }
        next = row + 1;
        RecordId id = Keys.id(ids, row);
        Optional<StoredRow> present = present(id, changedHere);
        if (guard.isPresent()
            && present.map(old -> old.verified(verifier)).filter(guard.get()).isEmpty()) {
          continue;
        }
        Optional<String> conflict = conflict(id, WriteBatches.condition(batch, row), present);
        if (conflict.isPresent()) {
          return ResolvedBatch.refused(ErrorCode.CONDITION_FAILED, conflict.get());
        }
        if (changes.isVersionedDelete(row)) {
          if (present.isPresent() && isOlder(change, present.get())) {
            continue;
          }
          deletedHere.merge(id, version(change).orElseThrow(), Math::max);
        }
        if (changes.isDelete(row)) {
          plain.append(batch, row, 1);
          changedHere.put(id, Optional.empty());
        } else if ((present.isPresent() || !wouldRevive(change, changes, deletedHere))
            && append(change, changes, present, nulls, plain)) {
          changedHere.put(id, Optional.of(new StoredRow(plain.columns(), plain.rows() - 1)));
        }
      }
      changed.putAll(changedHere);
      schema
          .tombstoneRetention()
          .ifPresent(time -> deletedHere.forEach((id, at) -> tombstones.add(id, at, time)));
      removed.removeIf(id -> changedHere.getOrDefault(id, Optional.empty()).isPresent());
      return ResolvedBatch.of(plain.finish(), removed);
    }
  }

  /**
   * Appends the chunks of a replacement, unless it is outdated, and returns the ids that its
   * document had. The tombstone of a document is that of its chunk 0.
   *
   * @param end the row after its chunks
   */
  private List<RecordId> replace(
      StoredRow head,
      int end,
      DocumentChunks documents,
      Map<RecordId, Optional<StoredRow>> changedHere,
      Map<RecordId, Long> deletedHere,
      NullRow nulls,
      ChunkBuilder plain) {
    RecordId first = DocumentKey.first(head.id());
    boolean isRemoval = end == head.row() + 1;
    OptionalLong version = schema.versionField().isEmpty() ? OptionalLong.empty() : version(head);
    Set<String> inherited = WriteBatches.inherited(head.columns(), head.row());
    List<RecordId> former = new ArrayList<>();
    for (RecordId id : documents.candidates(first)) {
      Optional<StoredRow> present = present(id, changedHere);
      if (present.isPresent()) {
        if ((!isRemoval || version.isPresent()) && isOlder(head, present.get())) {
          return List.of();
        }
        former.add(id);
      }
    }
    if (isRemoval) {
      version.ifPresent(at -> deletedHere.merge(first, at, Math::max));
    } else if (former.isEmpty()
        && (isDeleted(first, version, deletedHere) || !ReplaceRules.inserts(schema, inherited))) {
      return List.of();
    }
    Set<String> cleared = unset(inherited, former, changedHere);
    Set<RecordId> numbers = Set.copyOf(former);
    former.forEach(id -> changedHere.put(id, Optional.empty()));
    for (int row = head.row() + 1; row < end; row++) {
      StoredRow chunk = new StoredRow(head.columns(), row);
      if (row == head.row() + 1
          || !ReplaceRules.keepsNumbers(schema, inherited)
          || numbers.contains(chunk.id())) {
        appendWithout(cleared, chunk, nulls, plain);
        changedHere.put(chunk.id(), Optional.of(new StoredRow(plain.columns(), plain.rows() - 1)));
      }
    }
    return former;
  }

  /** Those of some columns outside the key in which none of a document's chunks has a value. */
  private Set<String> unset(
      Set<String> names, List<RecordId> ids, Map<RecordId, Optional<StoredRow>> changedHere) {
    Set<String> unset = new HashSet<>(names);
    schema.key().names().forEach(unset::remove);
    for (int i = 0; i < ids.size() && !unset.isEmpty(); i++) {
      StoredRow chunk = present(ids.get(i), changedHere).orElseThrow().verified(verifier);
      unset.removeIf(name -> !chunk.columns().getVector(name).isNull(chunk.row()));
    }
    return unset;
  }

  private static void appendWithout(
      Set<String> cleared, StoredRow row, NullRow nulls, ChunkBuilder plain) {
    if (cleared.isEmpty()) {
      plain.append(row.columns(), row.row(), 1);
      return;
    }
    StoredRow none = nulls.get();
    plain.appendRow(
        column ->
            cleared.contains(column)
                ? new ChunkBuilder.Cell(none.columns(), none.row())
                : new ChunkBuilder.Cell(row.columns(), row.row()));
  }

  /** The record of an id after the batches so far. */
  Optional<StoredRow> outcome(RecordId id) {
    return present(id, Map.of()).map(row -> row.verified(verifier));
  }

  /** Whether a whole record is older than the present one of its id, or was deleted since. */
  boolean isOutdated(StoredRow row) {
    if (schema.versionField().isEmpty()) {
      return false;
    }
    Optional<StoredRow> present = present(row.id(), Map.of());
    return present.isPresent()
        ? isOlder(row, present.get())
        : isDeleted(row.id(), version(row), Map.of());
  }

  /** Whether a change of an absent record is no newer than a delete of it. */
  private boolean wouldRevive(
      StoredRow change, ChangeColumn changes, Map<RecordId, Long> deletedHere) {
    if (schema.versionField().isEmpty()) {
      return false;
    }
    boolean hasVersion = changes.writes(change.row(), schema.versionField().get());
    return isDeleted(change.id(), hasVersion ? version(change) : OptionalLong.empty(), deletedHere);
  }

  /** A delete wins a tie: it often has the version of the row that it removed. */
  private boolean isDeleted(RecordId id, OptionalLong version, Map<RecordId, Long> deletedHere) {
    long own = version.orElse(Long.MIN_VALUE);
    OptionalLong earlier = tombstones.version(id);
    Long here = deletedHere.get(id);
    return (earlier.isPresent() && own <= earlier.getAsLong()) || (here != null && own <= here);
  }

  /** Appends the record that a row makes, unless it makes none; says whether it did. */
  private boolean append(
      StoredRow change,
      ChangeColumn changes,
      Optional<StoredRow> present,
      NullRow nulls,
      ChunkBuilder plain) {
    if (!changes.isPartial(change.row())) {
      if (present.isPresent() && isOlder(change, present.get())) {
        return false;
      }
      plain.append(change.columns(), change.row(), 1);
      return true;
    }
    Set<String> fields = new HashSet<>(WriteBatches.fields(change.columns(), change.row()));
    boolean versioned = schema.versionField().filter(fields::contains).isPresent();
    if (present.isEmpty()) {
      if (!changes.isMerge(change.row())) {
        return false;
      }
      fields.addAll(schema.key().names());
    } else if (versioned && isOlder(change, present.get())) {
      return false;
    }
    fields.add(WriteBatches.operations(change.columns()).getName());
    fields.add(schema.idColumn());
    StoredRow old = present.map(row -> row.verified(verifier)).orElseGet(nulls::get);
    plain.appendRow(
        column ->
            fields.contains(column)
                ? new ChunkBuilder.Cell(change.columns(), change.row())
                : new ChunkBuilder.Cell(old.columns(), old.row()));
    return true;
  }

  private Optional<StoredRow> present(RecordId id, Map<RecordId, Optional<StoredRow>> changedHere) {
    Optional<StoredRow> here = changedHere.get(id);
    if (here != null) {
      return here;
    }
    Optional<StoredRow> earlier = changed.get(id);
    chunks.trim();
    return earlier != null ? earlier : StoredRow.find(before, id, chunks);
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
        OptionalLong version = version(present.get());
        yield version.isPresent() && version.getAsLong() == condition.version()
            ? Optional.empty()
            : Optional.of("record " + id + " has " + describe(version) + wanted);
      }
    };
  }

  private static String describe(OptionalLong version) {
    return version.isPresent() ? "version " + version.getAsLong() : "no version";
  }

  /** A record without a version is older than each that has one. */
  private boolean isOlder(StoredRow row, StoredRow other) {
    return schema.versionField().isPresent()
        && version(row).orElse(Long.MIN_VALUE) < version(other).orElse(Long.MIN_VALUE);
  }

  private OptionalLong version(StoredRow row) {
    FieldVector versions = row.columns().getVector(schema.versionField().orElseThrow());
    row.verified(verifier, List.of(versions.getField()));
    return WriteBatches.version(versions, row.row());
  }
}
