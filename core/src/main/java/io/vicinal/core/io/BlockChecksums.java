package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Holds a CRC32C of each block of a file, so that a range can be verified without reading the rest.
 * They are computed from a file that is read whole, or stored in a file beside it. Thread safe.
 *
 * <p>That file is described in docs/format/checksums.md:
 *
 * <pre>
 * header | bytes of a block (int) | count n (int) | n checksums (int) | footer
 * </pre>
 */
public final class BlockChecksums {
  /** The usual page of the operating system, so that verifying causes no further disk reads. */
  public static final int BLOCK_BYTES = 4096;

  static final int BLOCK_BYTES_OFFSET = FileHeader.LENGTH;
  static final int COUNT_OFFSET = BLOCK_BYTES_OFFSET + Integer.BYTES;
  static final int CHECKSUMS_OFFSET = COUNT_OFFSET + Integer.BYTES;

  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final int READ_BYTES = 16 * BLOCK_BYTES;

  private final long length;
  private final IntUnaryOperator checksums;
  private final @Nullable CachedInput stored;

  private BlockChecksums(long length, IntUnaryOperator checksums, @Nullable CachedInput stored) {
    this.length = length;
    this.checksums = checksums;
    this.stored = stored;
  }

  /**
   * Reads a file without a frame.
   *
   * @throws DamagedFileException if it is not the expected one
   */
  public static BlockChecksums of(StorageDirectory directory, String name, FileChecksum expected) {
    return compute(directory, name, expected, 0);
  }

  /** As {@link #of}, for a framed file. */
  public static BlockChecksums ofFramed(
      StorageDirectory directory, String name, FileChecksum expected) {
    BlockChecksums checksums =
        compute(directory, name, expected, FileFooter.LENGTH - FileFooter.CHECKSUM_OFFSET);
    expected.requireEqual(FileChecksum.inFooter(directory, name), directory, name);
    return checksums;
  }

  private static BlockChecksums compute(
      StorageDirectory directory, String name, FileChecksum expected, int leftOut) {
    try (ReadableFile file = directory.open(name)) {
      long length = file.length();
      int[] checksums = new int[blocks(length)];
      CRC32C whole = new CRC32C();
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(READ_BYTES, length));
      int block = 0;
      for (long position = 0; position < length; position += READ_BYTES) {
        int count = (int) Math.min(READ_BYTES, length - position);
        file.read(position, buffer.clear().limit(count));
        whole.update(
            buffer.array(), 0, (int) Math.max(0, Math.min(count, length - leftOut - position)));
        for (int from = 0; from < count; from += BLOCK_BYTES) {
          checksums[block++] = crc32c(buffer.array(), from, Math.min(BLOCK_BYTES, count - from));
        }
      }
      expected.requireEqual(new FileChecksum(length, (int) whole.getValue()), directory, name);

      return new BlockChecksums(length, number -> checksums[number], null);
    }
  }

  /**
   * Opens stored checksums, which are read through the block cache while their file is open.
   *
   * @param length of the file that they are of
   * @throws DamagedFileException if they are not those of so many bytes
   */
  public static BlockChecksums open(BlockFile stored, UUID owner, long length) {
    ChecksummedInput input = ChecksummedInput.open(stored, FileKind.CHECKSUMS, VERSIONS);
    input.header().requireOwner(input.location(), owner);
    int blockBytes = input.getInt();
    int count = input.getInt();
    if (blockBytes != BLOCK_BYTES || count != blocks(length)) {
      throw new DamagedFileException(
          input.location(),
          BLOCK_BYTES_OFFSET,
          blocks(length) + " blocks of " + BLOCK_BYTES + " bytes",
          count + " of " + blockBytes);
    }
    input.pass((long) count * Integer.BYTES);
    input.finish();
    CachedInput table = stored.cached();
    return new BlockChecksums(length, block -> table.getInt(position(block)), table);
  }

  private static long position(long block) {
    return CHECKSUMS_OFFSET + block * Integer.BYTES;
  }

  /** Writes and syncs them; the file's name is the caller's to sync. */
  public FileChecksum write(StorageDirectory directory, String name, UUID owner) {
    FileHeader header = new FileHeader(FileKind.CHECKSUMS, VERSIONS.newest(), owner);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, name, header)) {
      output.putInt(BLOCK_BYTES);
      output.putInt(blocks(length));
      IntStream.range(0, blocks(length)).map(checksums).forEach(output::putInt);
      output.finish();
      return output.fileChecksum();
    }
  }

  /** The number of blocks that hold so many bytes. */
  static int blocks(long bytes) {
    return Math.toIntExact((bytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
  }

  /** The length of the file that they are of. */
  long length() {
    return length;
  }

  /** Whether they were stored, so that the file itself has not been read. */
  boolean isStored() {
    return stored != null;
  }

  /** Announces a read of the checksums of the bytes {@code from} to {@code to − 1}. */
  void prefetch(long from, long to) {
    if (stored != null) {
      stored.prefetch(position(from / BLOCK_BYTES), position(blocks(to)));
    }
  }

  int of(int block) {
    return checksums.applyAsInt(block);
  }

  /** The heap that they take for as long as they are used. */
  long memoryBytes() {
    return isStored() ? 0 : (long) blocks(length) * Integer.BYTES;
  }

  /** The checksum of a block that is part of an array. */
  public static int crc32c(byte[] bytes, int from, int count) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, count);
    return (int) crc.getValue();
  }
}
