package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Length and CRC32C of a file: what the document that names the file records about it.
 *
 * <p>Of a framed file it is the checksum that the footer has, of all bytes before that field. The
 * CRC32C of the whole file would be one and the same number for all framed files, because they end
 * with their own checksum: it would find a flipped bit, but not another file in the place of this
 * one.
 *
 * @param length of the file in bytes
 * @param crc32c of all bytes, or of a framed file that of its footer
 */
public record FileChecksum(long length, int crc32c) {
  private static final int BUFFER_LENGTH = 1 << 16;

  /** The end of a framed file, which its footer's checksum does not cover. */
  private static final int UNCOVERED_BYTES = FileFooter.LENGTH - FileFooter.CHECKSUM_OFFSET;

  /** Reads a file without frame and computes its checksum. */
  public static FileChecksum of(StorageDirectory directory, String name) {
    try (ReadableFile file = directory.open(name)) {
      return of(file, 0);
    }
  }

  /** Reads a framed file and computes the checksum that its footer should have. */
  public static FileChecksum ofFramed(StorageDirectory directory, String name) {
    try (ReadableFile file = directory.open(name)) {
      return of(file, UNCOVERED_BYTES);
    }
  }

  private static FileChecksum of(ReadableFile file, int leftOut) {
    CRC32C crc = new CRC32C();
    long length = file.length();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_LENGTH);
    long end = length - leftOut;
    for (long position = 0; position < end; position += buffer.limit()) {
      buffer.clear().limit((int) Math.min(BUFFER_LENGTH, end - position));
      file.read(position, buffer);
      crc.update(buffer.flip());
    }
    return new FileChecksum(length, (int) crc.getValue());
  }

  /** The checksum as eight hexadecimal digits, which is how JSON documents hold it. */
  public String hex() {
    return HexFormat.of().toHexDigits(crc32c);
  }

  /** The inverse of {@link #hex}. */
  public static FileChecksum ofHex(long length, String crc32c) {
    return new FileChecksum(length, HexFormat.fromHexDigits(crc32c));
  }

  /**
   * Reads a file without frame and checks that it is the one this was recorded of.
   *
   * @throws DamagedFileException when it is not
   */
  public void verify(StorageDirectory directory, String name) {
    requireEqual(of(directory, name), directory, name);
  }

  /** As {@link #verify}, for a framed file, whose footer must have this checksum too. */
  public void verifyFramed(StorageDirectory directory, String name) {
    requireEqual(ofFramed(directory, name), directory, name);
    requireEqual(inFooter(directory, name), directory, name);
  }

  /** As {@link #verify}, for a file that is open. */
  public void verify(ReadableFile file) {
    requireEqual(of(file, 0), file.location());
  }

  /** As {@link #verifyFramed}, for a file that is open. */
  public void verifyFramed(ReadableFile file) {
    requireEqual(of(file, UNCOVERED_BYTES), file.location());
    requireEqual(inFooter(file), file.location());
  }

  /** The length of a framed file and the checksum in its footer. The content is not read. */
  public static FileChecksum inFooter(StorageDirectory directory, String name) {
    try (ReadableFile file = directory.open(name)) {
      return inFooter(file);
    }
  }

  private static FileChecksum inFooter(ReadableFile file) {
    return new FileChecksum(file.length(), FileFooter.read(file).checksum());
  }

  /**
   * Checks that what was found of a file is this.
   *
   * @throws DamagedFileException when it is not
   */
  public void requireEqual(FileChecksum found, StorageDirectory directory, String name) {
    requireEqual(found, directory.location() + "/" + name);
  }

  private void requireEqual(FileChecksum found, String location) {
    if (!equals(found)) {
      throw new DamagedFileException(location, 0, "" + this, "" + found);
    }
  }

  @Override
  public String toString() {
    return length + " bytes with CRC32C " + hex();
  }
}
