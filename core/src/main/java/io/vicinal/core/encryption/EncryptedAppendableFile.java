package io.vicinal.core.encryption;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ReadableFile;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Writes frames at the end of an encrypted file, each write by itself: nothing waits in memory, and
 * nothing that was written is written again, so that a log is as durable as it is without.
 */
final class EncryptedAppendableFile implements AppendableFile {
  private final AppendableFile file;
  private final FrameCipher cipher;
  private final Nonces nonces;
  private final Supplier<ReadableFile> reader;
  private ByteBuffer frame = ByteBuffer.allocate(0);
  private long length;

  /** Whether the file ends with a frame. Another one behind a part of one would not be found. */
  private boolean whole;

  private EncryptedAppendableFile(
      AppendableFile file, FrameCipher cipher, Nonces nonces, Supplier<ReadableFile> reader) {
    this.file = file;
    this.cipher = cipher;
    this.nonces = nonces;
    this.reader = reader;
  }

  /**
   * A writer of a file that has its header and nothing else.
   *
   * @param reader opens the same file, as it is on the disk, to read it
   */
  static EncryptedAppendableFile create(
      AppendableFile file, FrameCipher cipher, Nonces nonces, Supplier<ReadableFile> reader) {
    EncryptedAppendableFile created = new EncryptedAppendableFile(file, cipher, nonces, reader);
    created.whole = true;
    return created;
  }

  /** A writer behind what is in a file. */
  static EncryptedAppendableFile open(
      AppendableFile file, FrameCipher cipher, Nonces nonces, Supplier<ReadableFile> reader) {
    EncryptedAppendableFile opened = new EncryptedAppendableFile(file, cipher, nonces, reader);
    try (ReadableFile input = reader.get()) {
      Frames frames = new Frames(input, cipher);
      frames.update();
      opened.length = frames.contentLength();
      opened.whole = frames.endsWhole();
    }
    return opened;
  }

  @Override
  public String location() {
    return file.location();
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public int write(ByteBuffer source) {
    if (!whole) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "cannot write to " + location() + " after a failed write; truncate it first");
    }
    int count = source.remaining();
    while (source.hasRemaining()) {
      int n = Math.min(source.remaining(), EncryptedFormat.MAX_CONTENT_LENGTH);
      if (frame.capacity() < n + EncryptedFormat.FRAME_OVERHEAD) {
        frame = ByteBuffer.allocate(n + EncryptedFormat.FRAME_OVERHEAD);
      }
      frame.clear();
      cipher.encrypt(length, source.slice(source.position(), n), nonces, frame);
      whole = false;
      file.write(frame.flip());
      whole = true;
      length += n;
      source.position(source.position() + n);
    }
    return count;
  }

  /**
   * {@inheritDoc}
   *
   * <p>Within a frame the part that stays is written anew, and a crash before that loses it: who
   * needs it cuts where a write ended, as the log does.
   */
  @Override
  public void truncate(long newLength) {
    try (ReadableFile input = reader.get()) {
      Frames frames = new Frames(input, cipher);
      frames.update();
      if (newLength > frames.contentLength()) {
        throw new VicinalException(
            ErrorCode.STORAGE_FAILURE,
            "cannot truncate "
                + location()
                + " to "
                + newLength
                + " bytes: it has "
                + frames.contentLength());
      }
      truncate(newLength, frames);
    }
  }

  private void truncate(long newLength, Frames frames) {
    if (newLength == 0) {
      cut(EncryptedFormat.HEADER_LENGTH, 0);
      return;
    }
    int last = frames.find(newLength - 1);
    long kept = last < 0 ? newLength : newLength - frames.place(last);
    if (last >= 0 && kept == frames.length(last)) {
      cut(frames.start(last) + EncryptedFormat.FRAME_OVERHEAD + kept, newLength);
      return;
    }
    ByteBuffer content = last < 0 ? null : frames.content(last);
    if (content == null || kept > content.remaining()) {
      throw new DamagedFileException(
          location(), newLength, "content as it was encrypted", "other bytes");
    }
    cut(frames.start(last), frames.place(last));
    write(content.limit((int) kept));
  }

  private void cut(long fileLength, long contentLength) {
    whole = false;
    file.truncate(fileLength);
    whole = true;
    length = contentLength;
  }

  @Override
  public void sync() {
    file.sync();
  }

  @Override
  public boolean isOpen() {
    return file.isOpen();
  }

  @Override
  public void close() {
    file.close();
  }
}
