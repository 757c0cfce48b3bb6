package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowVerifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.arrow.vector.FieldVector;

/**
 * Shows the records and tombstones of a shard as the changes of one log entry have left them so
 * far. The changes of a batch can be taken back until it ends. For one thread, for one entry.
 */
final class PendingRecords {
  private final CollectionSchema schema;
  private final List<SegmentView> before;
  private final OpenRowGroups rowGroups;
  private final TombstoneDraft tombstones;
  private final RowVerifier verifier = new RowVerifier();

  /** What earlier batches of the entry made of records; empty where they deleted one. */
  private final Map<RecordId, Optional<StoredRow>> changed = new HashMap<>();

  private Map<RecordId, Optional<StoredRow>> changedInBatch = new HashMap<>();
  private Map<RecordId, Long> deletedInBatch = new HashMap<>();

  /** The records of some segments. The segments and the open row groups stay the caller's. */
  PendingRecords(
      CollectionSchema schema,
      List<SegmentView> before,
      OpenRowGroups rowGroups,
      TombstoneDraft tombstones) {
    this.schema = schema;
    this.before = before;
    this.rowGroups = rowGroups;
    this.tombstones = tombstones;
  }

  /** The segments before the entry. */
  List<SegmentView> segments() {
    return before;
  }

  /** The ids that earlier batches of the entry have written or deleted. */
  Set<RecordId> changedIds() {
    return changed.keySet();
  }

  /** The record of an id. Its values must be {@linkplain #verified verified} before their use. */
  Optional<StoredRow> find(RecordId id) {
    Optional<StoredRow> inBatch = changedInBatch.get(id);
    if (inBatch != null) {
      return inBatch;
    }
    Optional<StoredRow> earlier = changed.get(id);
    rowGroups.trim();
    return earlier != null ? earlier : StoredRow.find(before, id, rowGroups);
  }

  /** The record of an id in the segment at a place, as it was before the entry. */
  Optional<StoredRow> findIn(int place, RecordId id) {
    rowGroups.trim();
    return StoredRow.find(before.subList(place, place + 1), id, rowGroups);
  }

  StoredRow verified(StoredRow row) {
    return row.verified(verifier);
  }

  void put(RecordId id, StoredRow row) {
    changedInBatch.put(id, Optional.of(row));
  }

  void remove(RecordId id) {
    changedInBatch.put(id, Optional.empty());
  }

  /** Remembers that an id was deleted at a version. */
  void addTombstone(RecordId id, long version) {
    deletedInBatch.merge(id, version, Math::max);
  }

  /** A delete wins a tie: it often has the version of the row that it removed. */
  boolean isDeleted(RecordId id, OptionalLong version) {
    long own = rank(version);
    OptionalLong earlier = tombstones.version(id);
    Long inBatch = deletedInBatch.get(id);
    return (earlier.isPresent() && own <= earlier.getAsLong())
        || (inBatch != null && own <= inBatch);
  }

  /** The version of a row; empty if it has none, or if the collection has no version field. */
  OptionalLong version(StoredRow row) {
    if (schema.versionField().isEmpty()) {
      return OptionalLong.empty();
    }
    FieldVector versions = row.columns().getVector(schema.versionField().get());
    row.verified(verifier, List.of(versions.getField()));
    return WriteBatches.version(versions, row.row());
  }

  boolean isOlder(StoredRow row, StoredRow other) {
    return rank(version(row)) < rank(version(other));
  }

  /** Orders versions: a record without a version is older than each that has one. */
  static long rank(OptionalLong version) {
    return version.orElse(Long.MIN_VALUE);
  }

  /** Keeps the changes of the batch. */
  void commitBatch() {
    changed.putAll(changedInBatch);
    schema
        .tombstoneRetention()
        .ifPresent(time -> deletedInBatch.forEach((id, at) -> tombstones.add(id, at, time)));
    discardBatch();
  }

  /** Takes the changes of the batch back, with their tombstones. */
  void discardBatch() {
    changedInBatch = new HashMap<>();
    deletedInBatch = new HashMap<>();
  }
}
