package io.vicinal.core.directory;

import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentFiles;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A segment of a directory, as its manifest names it.
 *
 * @param folder where its files are, from the directory on
 * @param rows of its files, also deleted ones
 * @param bytes of its files, the descriptor aside
 * @param descriptorLength of its {@code segment.json}, which has the checksums of the other files
 * @param descriptorCrc32c of the same
 * @param deletes null if no row is deleted
 * @param searchedByRange whether a search fetches only parts of it; a hint, since its descriptor
 *     decides
 */
public record ShippedSegment(
    String folder,
    long rows,
    long bytes,
    long descriptorLength,
    int descriptorCrc32c,
    @Nullable DeletionVector deletes,
    boolean searchedByRange)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  public static ShippedSegment of(String folder, long rows, long bytes, FileChecksum descriptor) {
    return new ShippedSegment(
        folder, rows, bytes, descriptor.length(), descriptor.crc32c(), null, false);
  }

  public ShippedSegment with(DeletionVector other) {
    return new ShippedSegment(
        folder, rows, bytes, descriptorLength, descriptorCrc32c, other, searchedByRange);
  }

  public ShippedSegment asSearchedByRange() {
    return new ShippedSegment(
        folder, rows, bytes, descriptorLength, descriptorCrc32c, deletes, true);
  }

  /** Names the same files, and nothing else. */
  public ShippedSegment whole() {
    return of(folder, rows, bytes, descriptor());
  }

  public long liveRows() {
    return deletes == null ? rows : rows - deletes.rows();
  }

  /** Reads its descriptor in a directory. */
  public SegmentFiles files(StorageDirectory root, SchemaHistory schemas) {
    return SegmentFiles.in(DirectoryPaths.folder(root, folder), descriptor(), schemas);
  }

  /** Reads its deleted rows in a directory. */
  public RoaringBitmap deleted(StorageDirectory root) {
    return deletes == null
        ? new RoaringBitmap()
        : DirectoryPaths.read(root, deletes.file(), deletes::decode);
  }

  public FileChecksum descriptor() {
    return new FileChecksum(descriptorLength, descriptorCrc32c);
  }
}
