package io.vicinal.cluster.shared.store;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.remote.RemoteFiles;
import java.nio.ByteBuffer;

/** Reads one object from its beginning to its end, in few and large requests. Thread safe. */
final class ObjectInput implements ReadableFile {
  private static final int WINDOW_BYTES = 4 << 20;

  private final RemoteFiles files;
  private final String key;
  private final long length;
  private byte[] window = {};
  private long windowStart;

  ObjectInput(RemoteFiles files, String key, long length) {
    this.files = files;
    this.key = key;
    this.length = length;
  }

  /** Reads an object that has been fetched whole, and sends no request. */
  static ObjectInput of(RemoteFiles files, String key, ByteBuffer content) {
    ObjectInput input = new ObjectInput(files, key, content.remaining());
    input.window = new byte[content.remaining()];
    content.duplicate().get(input.window);
    return input;
  }

  @Override
  public String location() {
    return files.location(key);
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public synchronized void read(long position, ByteBuffer target) {
    if (target.remaining() > length - position) {
      throw new DamagedFileException(
          location(), position, target.remaining() + " more bytes", "the end of the object");
    }
    for (long at = position; target.hasRemaining(); ) {
      if (at < windowStart || at >= windowStart + window.length) {
        fetch(at);
      }
      int offset = (int) (at - windowStart);
      int count = Math.min(target.remaining(), window.length - offset);
      target.put(window, offset, count);
      at += count;
    }
  }

  private void fetch(long position) {
    int size = (int) Math.min(WINDOW_BYTES, length - position);
    byte[] bytes = size == window.length ? window : new byte[size];
    // A failed request may have overwritten a part of it.
    window = new byte[0];
    files.read(key, position, bytes);
    window = bytes;
    windowStart = position;
  }

  @Override
  public MappedRegion map(long position, long count) {
    return MappedRegion.copyOf(this, position, count);
  }

  @Override
  public void close() {}
}
