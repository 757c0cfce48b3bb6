package io.vicinal.core.directory;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.buffer.ImmutableRoaringBitmap;

/**
 * The file of the rows of a segment that were replaced or removed: a portable Roaring bitmap.
 *
 * @param file from the directory on
 * @param rows how many they are
 */
public record DeletionVector(String file, long rows, long length, int crc32c)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Writes one under a new name in the folder of a job. */
  public static DeletionVector write(
      BiConsumer<String, ByteBuffer> files, UUID job, RoaringBitmap deleted) {
    return write(files, VersionId.folder(job) + "/deletes-" + UUID.randomUUID(), deleted);
  }

  /** Writes one at a path. */
  public static DeletionVector write(
      BiConsumer<String, ByteBuffer> files, String file, RoaringBitmap deleted) {
    deleted.runOptimize();
    ByteBuffer bytes = ByteBuffer.allocate(deleted.serializedSizeInBytes());
    deleted.serialize(bytes);
    FileChecksum checksum = checksum(bytes.rewind());
    files.accept(file, bytes);
    return new DeletionVector(file, deleted.getCardinality(), checksum.length(), checksum.crc32c());
  }

  /** The rows in the content of its file; the location is for messages. */
  public RoaringBitmap decode(ByteBuffer bytes, String location) {
    FileChecksum found = checksum(bytes);
    if (!found.equals(checksum())) {
      throw new DamagedFileException(location, 0, checksum().toString(), found.toString());
    }
    return new ImmutableRoaringBitmap(bytes).toRoaringBitmap();
  }

  public FileChecksum checksum() {
    return new FileChecksum(length, crc32c);
  }

  private static FileChecksum checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return new FileChecksum(bytes.remaining(), (int) crc.getValue());
  }
}
