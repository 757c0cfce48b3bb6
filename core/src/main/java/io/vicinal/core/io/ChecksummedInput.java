package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads a framed file from beginning to end, little-endian, and checks its frame.
 *
 * <p>{@link #open} has checked the header and the length of the file. The content is proved only
 * when {@link #finish} returns: nothing read may be used before. A count that decides how much
 * memory to take goes through {@link #requireRemaining} first, so that a damaged one is an error
 * and not an exhausted heap.
 *
 * <p>For one thread.
 */
public final class ChecksummedInput implements AutoCloseable {
  private static final int BUFFER_LENGTH = 1 << 16;
  private final ReadableFile file;
  private final FileHeader header;
  private final FileFooter footer;
  private final ByteBuffer buffer;
  private final CRC32C crc = new CRC32C();
  private long filled;

  /** Whether bytes were not read, which the checksums of their blocks cover instead. */
  private boolean hasPassed;

  private ChecksummedInput(ReadableFile file, FileHeader header, FileFooter footer) {
    this.file = file;
    this.header = header;
    this.footer = footer;
    int capacity = (int) Math.min(BUFFER_LENGTH, footer.length());
    this.buffer = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).limit(0);
  }

  /**
   * Opens a framed file and stands behind its header.
   *
   * @throws DamagedFileException when header or footer are not those of such a file
   * @throws UnsupportedFormatException when its version is too old or too new
   */
  public static ChecksummedInput open(
      StorageDirectory directory, String name, FileKind kind, FormatVersions supported) {
    ReadableFile file = directory.open(name);
    try {
      return begin(file, kind, supported);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Reads a framed file that stays open, from behind its header. Do not close this input. */
  public static ChecksummedInput open(BlockFile file, FileKind kind, FormatVersions supported) {
    return begin(file, kind, supported);
  }

  private static ChecksummedInput begin(
      ReadableFile file, FileKind kind, FormatVersions supported) {
    ByteBuffer start = ByteBuffer.allocate((int) Math.min(FileHeader.LENGTH, file.length()));
    file.read(0, start);
    // The header first: what a newer release put at the end of its files is not ours to judge.
    FileHeader header = FileHeader.decode(file.location(), start.flip(), kind, supported);
    ChecksummedInput input = new ChecksummedInput(file, header, FileFooter.read(file));
    input.skip(FileHeader.LENGTH);
    return input;
  }

  /** The header. */
  public FileHeader header() {
    return header;
  }

  /** Where the file is, for messages. */
  public String location() {
    return file.location();
  }

  /** Length and checksum as the footer has them, which {@link #finish} proves. */
  public FileChecksum fileChecksum() {
    return new FileChecksum(footer.length(), footer.checksum());
  }

  /** The offset in the file of the byte that is read next. */
  public long position() {
    return filled - buffer.remaining();
  }

  /** How many bytes there are between here and the footer. */
  public long remaining() {
    return footer.start() - position();
  }

  /**
   * Checks that so many bytes follow before the footer.
   *
   * @throws DamagedFileException when they do not, or the number is negative
   */
  public void requireRemaining(long bytes) {
    if (bytes < 0 || bytes > remaining()) {
      throw new DamagedFileException(
          location(), position(), bytes + " more bytes of content", remaining() + " bytes");
    }
  }

  /** Reads one byte. */
  public byte getByte() {
    return ready(Byte.BYTES).get();
  }

  /** Reads a 32-bit integer. */
  public int getInt() {
    return ready(Integer.BYTES).getInt();
  }

  /** Reads a 64-bit integer. */
  public long getLong() {
    return ready(Long.BYTES).getLong();
  }

  /** Reads a 32-bit floating-point number. */
  public float getFloat() {
    return ready(Float.BYTES).getFloat();
  }

  /** Reads {@code count} bytes to {@code from} and on. */
  public void getBytes(byte[] values, int from, int count) {
    requireRemaining(count);
    for (int done = 0; done < count; ) {
      int n = Math.min(count - done, ready(Byte.BYTES).remaining());
      buffer.get(values, from + done, n);
      done += n;
    }
  }

  /** Reads {@code count} 32-bit integers to {@code from} and on. */
  public void getInts(int[] values, int from, int count) {
    requireRemaining((long) count * Integer.BYTES);
    for (int done = 0; done < count; ) {
      int n = Math.min(count - done, ready(Integer.BYTES).remaining() / Integer.BYTES);
      buffer.asIntBuffer().get(values, from + done, n);
      done += advance(n, Integer.BYTES);
    }
  }

  /** Reads {@code count} 64-bit integers to {@code from} and on. */
  public void getLongs(long[] values, int from, int count) {
    requireRemaining((long) count * Long.BYTES);
    for (int done = 0; done < count; ) {
      int n = Math.min(count - done, ready(Long.BYTES).remaining() / Long.BYTES);
      buffer.asLongBuffer().get(values, from + done, n);
      done += advance(n, Long.BYTES);
    }
  }

  /** Reads {@code count} 32-bit floating-point numbers to {@code from} and on. */
  public void getFloats(float[] values, int from, int count) {
    requireRemaining((long) count * Float.BYTES);
    for (int done = 0; done < count; ) {
      int n = Math.min(count - done, ready(Float.BYTES).remaining() / Float.BYTES);
      buffer.asFloatBuffer().get(values, from + done, n);
      done += advance(n, Float.BYTES);
    }
  }

  /** Hands out all bytes up to the footer, in parts that are valid until the consumer returns. */
  public void transferTo(Consumer<ByteBuffer> consumer) {
    while (remaining() > 0) {
      consumer.accept(ready(Byte.BYTES).slice());
      buffer.position(buffer.limit());
    }
  }

  /**
   * Passes over bytes of a {@link BlockFile} without reading them, for a caller that reads them by
   * position later.
   *
   * @return the position of the first
   */
  public long pass(long bytes) {
    if (!(file instanceof BlockFile)) {
      throw new IllegalStateException(location() + " has no checksums of its blocks");
    }
    requireRemaining(bytes);
    long start = position();
    filled = start + bytes;
    buffer.limit(0);
    hasPassed = true;
    return start;
  }

  /** About how far an input has read its file when it reaches a position, since it reads ahead. */
  public static long readEnd(long position) {
    return (position / BUFFER_LENGTH + 1) * BUFFER_LENGTH;
  }

  /** Passes over bytes, which count for the checksum all the same. */
  public void skip(long bytes) {
    requireRemaining(bytes);
    for (long left = bytes; left > 0; ) {
      int n = (int) Math.min(left, ready(Byte.BYTES).remaining());
      buffer.position(buffer.position() + n);
      left -= n;
    }
  }

  /**
   * Passes over the zeros up to the next multiple of {@code alignment}.
   *
   * @throws DamagedFileException when one of them is not zero
   */
  public void align(int alignment) {
    while (position() % alignment != 0) {
      long here = position();
      byte padding = getByte();
      if (padding != 0) {
        throw new DamagedFileException(location(), here, "padding of zeros", "byte " + padding);
      }
    }
  }

  /**
   * Checks that the content ends here and that its checksum is that of the footer.
   *
   * @throws DamagedFileException otherwise; nothing that was read may be used
   */
  public void finish() {
    if (remaining() != 0) {
      throw new DamagedFileException(
          location(), position(), "the footer", remaining() + " more bytes of content");
    }
    if (hasPassed) {
      return;
    }
    ByteBuffer length = ByteBuffer.allocate(FileFooter.CHECKSUM_OFFSET);
    file.read(footer.start(), length);
    crc.update(length.flip());
    int found = (int) crc.getValue();
    if (found != footer.checksum()) {
      throw new DamagedFileException(
          location(),
          0,
          "content with CRC32C " + HexFormat.of().toHexDigits(footer.checksum()),
          HexFormat.of().toHexDigits(found));
    }
  }

  @Override
  public void close() {
    file.close();
  }

  private ByteBuffer ready(int bytes) {
    if (buffer.remaining() < bytes) {
      requireRemaining(bytes);
      refill();
    }
    return buffer;
  }

  private void refill() {
    buffer.compact();
    int kept = buffer.position();
    buffer.limit((int) Math.min(buffer.capacity(), kept + footer.start() - filled));
    file.read(filled, buffer);
    filled += buffer.limit() - kept;
    buffer.position(kept);
    crc.update(buffer.duplicate());
    buffer.position(0);
  }

  private int advance(int elements, int width) {
    buffer.position(buffer.position() + elements * width);
    return elements;
  }
}
