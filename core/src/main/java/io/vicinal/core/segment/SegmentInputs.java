package io.vicinal.core.segment;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.memory.DecryptedRows;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.shared.DamagedObjectException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Holds the open files of one segment. A file with stored checksums is verified block by block as
 * it is used; any other is read whole when it is opened. The large files of a segment with a disk
 * index are read by position, since they are not expected to be in memory. Thread safe.
 */
final class SegmentInputs implements AutoCloseable {
  /** Of each end of a file: its header and its footer, or all of a small file. */
  private static final long END_BYTES = 64 << 10;

  /** A file of checksums is read whole. So much of it covers 4 GiB; read-ahead gets the rest. */
  private static final long CHECKSUM_BYTES = 4 << 20;

  private final StorageDirectory directory;
  private final SegmentDescriptor descriptor;
  private final boolean hasDiskIndex;
  private final Set<String> stored;
  private final BlockCache cache;
  private final DecryptedRows room;
  private final Map<String, BlockFile> files = new ConcurrentHashMap<>();
  private volatile Function<DamagedFileException, VicinalException> report = damage -> damage;

  private SegmentInputs(
      SegmentFiles segment, Set<String> stored, BlockCache cache, DecryptedRows room) {
    this.directory = segment.directory();
    this.descriptor = segment.descriptor();
    this.hasDiskIndex = !stored.isEmpty() && !segment.fieldsOnDisk().isEmpty();
    this.stored = stored;
    this.cache = cache;
    this.room = room;
  }

  /**
   * Opens files by their stored checksums, where they have some. Remote rows are never copied
   * whole.
   */
  static SegmentInputs byRange(SegmentFiles segment, BlockCache cache) {
    DecryptedRows room =
        segment.directory().isRemote() ? new DecryptedRows(0) : cache.decryptedRows();
    return new SegmentInputs(segment, segment.descriptor().files().keySet(), cache, room);
  }

  /** Reads every file whole when it is opened, for a reader that goes through the rows once. */
  static SegmentInputs whole(SegmentFiles segment) {
    return new SegmentInputs(
        segment, Set.of(), MemoryBudget.shared().blockCache(), new DecryptedRows(0));
  }

  /** Reads every file whole when it is opened, for a reader that builds indexes of the rows. */
  static SegmentInputs whole(SegmentFiles segment, BlockCache cache) {
    return new SegmentInputs(segment, Set.of(), cache, cache.decryptedRows());
  }

  /**
   * A file of the segment, which is opened at the first call.
   *
   * @throws DamagedFileException if it is not what was written
   */
  synchronized BlockFile file(String name) {
    BlockFile file = files.get(name);
    if (file == null) {
      String beside = SegmentDescriptor.checksumsFile(name);
      BlockChecksums checksums =
          stored.contains(beside)
              ? BlockChecksums.open(
                  file(beside), descriptor.uuid(), descriptor.checksum(name).length())
              : descriptor.blockChecksums(directory, name);
      Function<DamagedFileException, VicinalException> current = damage -> error(name, damage);
      file =
          hasDiskIndex && descriptor.checksum(name).length() >= SegmentVersions.LEAST_BYTES
              ? BlockFile.openPositional(directory, name, checksums, cache, current)
              : BlockFile.open(directory, name, checksums, cache, current);
      files.put(name, file);
    }
    return file;
  }

  private VicinalException error(String name, DamagedFileException damage) {
    return directory instanceof BackedDirectory backed && backed.isInStore(name, damage)
        ? new DamagedObjectException(damage)
        : report.apply(damage);
  }

  /** Announces what opening some files reads, so that remote ones are fetched side by side. */
  void prefetch(Collection<String> names) {
    // An excerpt has all that opening reads.
    if (!directory.isRemote() || directory instanceof BackedDirectory) {
      return;
    }
    for (String name : names) {
      try (ReadableFile file = directory.open(name)) {
        file.prefetch(0, END_BYTES);
        file.prefetch(Math.max(0, file.length() - END_BYTES), file.length());
      }
    }
    // These come last, since a small cache ignores what does not fit into one round.
    for (String name : names.stream().filter(SegmentDescriptor::isChecksumsFile).toList()) {
      try (ReadableFile file = directory.open(name)) {
        file.prefetch(0, CHECKSUM_BYTES);
      }
    }
  }

  /** Opens the rows, which take over these files. They are closed if this fails. */
  Rows rows(CollectionSchema schema, BufferAllocator allocator) {
    try {
      List<Integer> batchRows =
          descriptor.layout().map(SegmentDescriptor.Layout::batchRows).orElse(List.of());
      return Rows.stored(
          RowsFile.open(directory, file(RowsFile.FILE), batchRows, schema, allocator, room),
          this::close);
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** See {@link SealedSegment#reportDamageTo}. */
  void reportTo(Function<DamagedFileException, VicinalException> listener) {
    report = listener;
  }

  /** The heap that the files take until they are closed. */
  long fixedBytes() {
    return files.values().stream().mapToLong(BlockFile::fixedBytes).sum();
  }

  @Override
  public synchronized void close() {
    files.values().forEach(BlockFile::close);
  }
}
