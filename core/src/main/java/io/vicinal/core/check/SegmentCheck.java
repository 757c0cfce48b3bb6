package io.vicinal.core.check;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.KeyColumn;
import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.segment.StoredIndex;
import io.vicinal.core.shared.BackedDirectory;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.roaringbitmap.RoaringBitmap;

/** Checks the files of one segment: each by itself, and that they agree on the rows. */
final class SegmentCheck {
  /** Coding a vector costs about a microsecond a component. */
  private static final int CODED_SAMPLE = 1000;

  private final Examination examination;
  private final SegmentFiles files;
  private final CollectionSchema schema;
  private final String remedy;
  private final Optional<RoaringBitmap> deleted;
  private final Set<String> intact = new HashSet<>();
  private long unreachable;

  /**
   * A check of the files of a segment.
   *
   * @param remedy what can be done about damage
   * @param deleted rows that are not live; empty when that is not known, so that nothing can be
   *     said about live rows
   */
  SegmentCheck(
      Examination examination, SegmentFiles files, String remedy, Optional<RoaringBitmap> deleted) {
    this.examination = examination;
    this.files = files;
    this.schema = files.schema();
    this.remedy = remedy;
    this.deleted = deleted;
  }

  /** Reads what a segment consists of. */
  static Optional<SegmentFiles> open(
      Examination examination,
      StorageDirectory parent,
      ManifestSegment entry,
      SchemaHistory schemas,
      String remedy) {
    String path = parent.location() + "/" + SegmentDescriptor.directory(entry.id());
    return examination.read(
        path + "/" + SegmentDescriptor.FILE,
        remedy,
        () -> SegmentFiles.open(parent, entry.id(), entry.descriptor(), schemas));
  }

  /**
   * Checks a segment, once, and says how many live rows no search finds.
   *
   * @param liveIds receives the keys of live rows; see {@link LiveKeys}
   */
  long run(LiveKeys liveIds, BufferAllocator allocator) {
    verifyFiles();
    if (!files.directory().isRemote() && intact.contains(SegmentFiles.ROWS)) {
      examination
          .read(path(SegmentFiles.ROWS), remedy, () -> files.rows(allocator))
          .ifPresent(rows -> checkRows(rows, liveIds));
    }
    return unreachable;
  }

  private void verifyFiles() {
    List<String> names = files.names();
    examination.count(files.directory(), SegmentDescriptor.FILE);
    if (files.directory() instanceof BackedDirectory backed) {
      examination.verify(
          backed.location(),
          remedy,
          () -> SegmentCopies.verifyReference(backed.local(), files.descriptor().uuid()));
    }
    for (String name : names) {
      if (files.directory() instanceof BackedDirectory backed && backed.isEvicted(name)) {
        examination.note(
            path(name),
            "it is only in the store of shared segments, so the segment's rows were not checked",
            "a backup reads and verifies it");
        continue;
      }
      examination.count(files.directory(), name);
      if (examination.verify(path(name), remedy, () -> files.verify(name))) {
        intact.add(name);
      }
    }
    examination.verify(files.directory().location(), remedy, () -> noteOthers(names));
  }

  private void noteOthers(List<String> names) {
    for (String name : files.directory().list()) {
      if (!names.contains(name) && !name.equals(SegmentDescriptor.FILE)) {
        examination.note(
            path(name), "the segment does not name it", "it is not used, and may be deleted");
      }
    }
  }

  private void checkRows(Rows rows, LiveKeys liveKeys) {
    try {
      // Reading the keys compares their number with the descriptor.
      if (intact.contains(KeyIndex.FILE)
          && !examination.verify(path(KeyIndex.FILE), remedy, files::keys)) {
        intact.remove(KeyIndex.FILE);
      }
      examination
          .read(path(SegmentDescriptor.FILE), remedy, () -> files.indexes(rows))
          .ifPresent(indexes -> indexes.forEach(this::checkIndex));
      if (schema.idType() == IdType.INT64) {
        KeyColumn ids = new KeyColumn(schema.idType(), rows, this::isLive);
        IntStream.range(0, rows.count())
            .filter(this::isLive)
            .mapToLong(ids::key)
            .forEach(liveKeys::add);
      }
    } finally {
      rows.release();
    }
  }

  /** Skips an index with a damaged file, which was reported. */
  private void checkIndex(StoredIndex<?, ?> index) {
    List<String> names = index.files();
    if (names.isEmpty() || !intact.containsAll(names)) {
      return;
    }
    for (IndexFault fault :
        examination
            .read(path(names.get(0)), remedy, () -> index.verify(this::isLive, CODED_SAMPLE))
            .orElse(List.of())) {
      examination.problem(path(fault.file()), fault.description(), remedy);
      unreachable += fault.lostRows();
    }
  }

  private boolean isLive(int row) {
    return deleted.isPresent() && !deleted.get().contains(row);
  }

  private String path(String file) {
    return files.directory().location() + "/" + file;
  }
}
