package io.vicinal.core.encryption;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.remote.RemoteFiles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads ranges of an encrypted object whose frames are full, with one request for each range. Many
 * threads read at once.
 */
public final class EncryptedRanges {
  private final RemoteFiles files;
  private final String path;
  private final long length;
  private final EncryptedHeader header;

  EncryptedRanges(RemoteFiles files, String path, long length, DataKeys keys) {
    byte[] bytes = new byte[EncryptedFormat.HEADER_LENGTH];
    files.read(path, 0, bytes);
    this.files = files;
    this.path = path;
    this.length = length;
    this.header = EncryptedHeader.decode(files.location(path), ByteBuffer.wrap(bytes), keys);
  }

  /** The length of the content of an object of so many bytes. */
  public static long contentLength(long objectLength) {
    long frames = Math.max(0, objectLength - EncryptedFormat.HEADER_LENGTH);
    long last = frames % EncryptedFormat.MAX_FRAME_LENGTH - EncryptedFormat.FRAME_OVERHEAD;
    return place(frames / EncryptedFormat.MAX_FRAME_LENGTH) + Math.max(0, last);
  }

  /**
   * Fills an array with the content from a position on.
   *
   * @throws DamagedFileException if a frame is not what was written
   */
  public void read(long position, byte[] into) {
    long first = position / EncryptedFormat.MAX_CONTENT_LENGTH;
    long last = (position + into.length - 1) / EncryptedFormat.MAX_CONTENT_LENGTH;
    byte[] frames = new byte[Math.toIntExact(start(last) - start(first) + frameLength(last))];
    files.read(path, start(first), frames);
    FrameCipher cipher = header.cipher(EncryptedDirectory.PURPOSE);
    ByteBuffer content = ByteBuffer.allocate(EncryptedFormat.MAX_CONTENT_LENGTH);
    ByteBuffer target = ByteBuffer.wrap(into);
    for (long index = first; index <= last; index++) {
      ByteBuffer frame =
          ByteBuffer.wrap(frames)
              .slice((int) (start(index) - start(first)), frameLength(index))
              .order(ByteOrder.LITTLE_ENDIAN);
      if (frame.getLong(EncryptedFormat.PLACE_OFFSET) != place(index)
          || !cipher.decrypt(frame, content.clear())) {
        throw new DamagedFileException(
            files.location(path), place(index), "content as it was encrypted", "other bytes");
      }
      int skipped = (int) Math.max(0, position - place(index));
      target.put(
          content.array(), skipped, Math.min(target.remaining(), content.position() - skipped));
    }
  }

  private static long start(long frame) {
    return EncryptedFormat.HEADER_LENGTH + frame * EncryptedFormat.MAX_FRAME_LENGTH;
  }

  private static long place(long frame) {
    return frame * EncryptedFormat.MAX_CONTENT_LENGTH;
  }

  private int frameLength(long frame) {
    return (int) Math.min(EncryptedFormat.MAX_CONTENT_LENGTH, length - place(frame))
        + EncryptedFormat.FRAME_OVERHEAD;
  }
}
