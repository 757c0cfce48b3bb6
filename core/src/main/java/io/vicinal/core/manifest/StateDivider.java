package io.vicinal.core.manifest;

import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.core.transaction.Writers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.function.LongToIntFunction;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.roaringbitmap.RoaringBitmap;

/**
 * Divides the newest manifest and every snapshot of a shard among new shards, by key. No segment is
 * rewritten: each part links to the same files, with the rows of the other parts marked as deleted.
 *
 * <p>Used once, by one thread. No manifest may be published and no snapshot deleted meanwhile.
 */
public final class StateDivider {
  private final StorageDirectory directory;
  private final ManifestStore store;
  private final SchemaHistory schemas;
  private final List<StorageDirectory> targets;
  private final LongToIntFunction partOfKey;
  private final BufferAllocator allocator;
  private final Map<Long, DividedRows> segments = new HashMap<>();

  /** The UUID of a segment, and the rows that have the keys of each part. */
  private record DividedRows(UUID owner, List<RoaringBitmap> parts) {}

  /**
   * Of a directory and the store that is open on it.
   *
   * @param targets an empty directory for each part
   * @param partOfKey the index among them of a key, as {@link ShardKeys} has it
   * @param allocator for mapped rows
   */
  public StateDivider(
      StorageDirectory directory,
      ManifestStore store,
      SchemaHistory schemas,
      List<StorageDirectory> targets,
      LongToIntFunction partOfKey,
      BufferAllocator allocator) {
    this.directory = directory;
    this.store = store;
    this.schemas = schemas;
    this.targets = List.copyOf(targets);
    this.partOfKey = partOfKey;
    this.allocator = allocator;
  }

  /**
   * Writes the parts, durably, each at the start of a log.
   *
   * @throws VicinalException when a file is damaged or the disk refuses; the parts are of no use
   *     then
   */
  public void run() {
    for (int part = 0; part < targets.size(); part++) {
      write(part);
    }
  }

  private void write(int part) {
    StorageDirectory target = targets.get(part);
    Manifest newest = store.current();
    // The names of files of deletes have the version, so each manifest needs its own.
    long version = newest.version();
    for (SavedSnapshot snapshot : store.snapshots().values()) {
      Manifest whole = snapshot.manifest();
      Manifest manifest = divide(whole, part, ++version, whole.position());
      new SavedSnapshot(describe(snapshot.description(), part, manifest), manifest).write(target);
    }
    Manifest first = divide(newest, part, ++version, LogPosition.START);
    ChecksummedJson.write(target, ManifestStore.name(first.version()), first.toJson());
  }

  /** The counts of a snapshot are the sums over its shards, and stay what they were. */
  private static Snapshot describe(Snapshot whole, int part, Manifest manifest) {
    long records =
        manifest.segments().stream()
            .mapToLong(each -> each.rows() - each.deletes().map(ManifestDeletes::rows).orElse(0))
            .sum();
    return whole.withCounts(records, part == 0 ? whole.sequenceNumber() : 0);
  }

  /** The manifest of a part; all that it names is durable. */
  private Manifest divide(Manifest whole, int part, long version, LogPosition position) {
    List<ManifestSegment> kept = new ArrayList<>();
    for (ManifestSegment segment : whole.segments()) {
      divide(segment, part, version).ifPresent(kept::add);
    }
    // Every part gets all tombstones: no write of another part's id ever reaches it.
    StorageDirectory target = targets.get(part);
    whole
        .tombstones()
        .map(ManifestDeletes::file)
        .filter(file -> !target.list().contains(file))
        .ifPresent(file -> directory.link(file, target));
    target.sync();
    // Only the first shard keeps writers. A copy elsewhere could never be deleted.
    TransactionState inherited = whole.transactions().inherited();
    return new Manifest(
        version,
        position,
        part == 0 ? inherited : inherited.with(Writers.NONE),
        whole.schemaId(),
        whole.nextSegmentId(),
        kept,
        whole.removals().inherited());
  }

  /** What a part has of a segment, unless that is nothing. */
  private Optional<ManifestSegment> divide(ManifestSegment segment, int part, long version) {
    DividedRows rows = segments.computeIfAbsent(segment.id(), id -> readKeys(segment));
    RoaringBitmap deleted = RoaringBitmap.flip(rows.parts().get(part), 0L, segment.rows());
    deleted.or(deletedBefore(segment, rows));
    if (deleted.getCardinality() == segment.rows()) {
      return Optional.empty();
    }
    StorageDirectory target = targets.get(part);
    String name = SegmentDescriptor.directory(segment.id());
    if (!target.subdirectories().contains(name)) {
      new StateCopier(directory, store).link(name, target);
    }
    String file = DeletesFile.name(segment.id(), version);
    Optional<ManifestDeletes> deletes =
        deleted.isEmpty()
            ? Optional.empty()
            : Optional.of(DeletesFile.write(target, file, rows.owner(), segment.rows(), deleted));
    return Optional.of(
        new ManifestSegment(segment.id(), segment.rows(), segment.descriptor(), deletes));
  }

  /** Also checks that every other row has a key: it would be in no part. */
  private RoaringBitmap deletedBefore(ManifestSegment segment, DividedRows rows) {
    RoaringBitmap deleted =
        segment
            .deletes()
            .map(file -> DeletesFile.read(directory, file, rows.owner(), segment.rows()))
            .orElseGet(RoaringBitmap::new);
    int live = segment.rows() - deleted.getCardinality();
    int keyed =
        rows.parts().stream()
            .mapToInt(part -> RoaringBitmap.andNotCardinality(part, deleted))
            .sum();
    if (keyed != live) {
      throw new DamagedFileException(
          directory.location() + "/" + SegmentDescriptor.directory(segment.id()),
          0,
          "keys of " + live + " live rows",
          "those of " + keyed);
    }
    return deleted;
  }

  private DividedRows readKeys(ManifestSegment segment) {
    SegmentFiles files = SegmentFiles.open(directory, segment.id(), segment.descriptor(), schemas);
    List<RoaringBitmap> parts = Stream.generate(RoaringBitmap::new).limit(targets.size()).toList();
    if (ShardKeys.of(files.schema()).areThoseOfIds()) {
      divideByIds(files.keys(), parts);
    } else {
      divideByPartitionKey(files, parts);
    }
    return new DividedRows(files.descriptor().uuid(), parts);
  }

  private void divideByIds(KeyIndex keys, List<RoaringBitmap> parts) {
    for (int entry = 0; entry < keys.size(); entry++) {
      parts.get(partOfKey.applyAsInt(keys.key(entry))).add(keys.row(entry));
    }
  }

  private void divideByPartitionKey(SegmentFiles files, List<RoaringBitmap> parts) {
    Rows rows = files.rows(allocator);
    try {
      int next = 0;
      for (RowGroup rowGroup : rows.rowGroups()) {
        try (RowGroup open = rowGroup.open()) {
          FieldVector unused = open.column(files.schema().partitionKey().orElseThrow());
          IntToLongFunction keys = ShardKeys.of(files.schema()).in(open.columns());
          for (int row = 0; row < rowGroup.rowCount(); row++) {
            parts.get(partOfKey.applyAsInt(keys.applyAsLong(row))).add(next++);
          }
        }
      }
    } finally {
      rows.release();
    }
  }
}
