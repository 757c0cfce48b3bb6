package io.vicinal.core.io;

import java.nio.ByteBuffer;

/**
 * A file open for reading at any position; safe for use by several threads. An interrupt of the
 * calling thread does not disturb the file.
 */
public interface ReadableFile extends AutoCloseable {
  /** Where the file is, for messages. */
  String location();

  /** The length in bytes, now. */
  long length();

  /**
   * Fills {@code target} with the bytes from {@code position} on.
   *
   * @throws DamagedFileException when the file ends before {@code target} is full
   */
  void read(long position, ByteBuffer target);

  /**
   * As {@link #read}, for who looks at what a crash has left and has checksums of his own: a file
   * that knows by itself that some bytes are not what was written has zeros in their place.
   */
  default void readRemains(long position, ByteBuffer target) {
    read(position, target);
  }

  /**
   * Announces that the bytes {@code from} to {@code to − 1} will be read soon. A remote file
   * fetches all announced ranges together when the next read has to wait. Other files ignore this.
   */
  default void prefetch(long from, long to) {}

  /** Has a remote file fetch the bytes around a position again, which have proved to be wrong. */
  default void dropCopies(long position) {}

  /** Reads the whole file to the heap. */
  default ByteBuffer content() {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length()));
    read(0, bytes);
    return bytes.rewind();
  }

  /** Appends the first {@code length} bytes to another file. */
  default void copyTo(AppendableFile target, long length) {
    ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    for (long position = 0; position < length; position += buffer.limit()) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), length - position));
      read(position, buffer);
      target.write(buffer.flip());
    }
  }

  /**
   * Makes a part of the file addressable as memory, read-only and little-endian. The region stays
   * valid when this file is closed.
   *
   * @param length at most {@link Integer#MAX_VALUE}; map a larger file in pieces
   * @throws DamagedFileException when the file ends before the part does
   */
  MappedRegion map(long position, long length);

  @Override
  void close();
}
