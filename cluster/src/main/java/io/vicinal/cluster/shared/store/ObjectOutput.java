package io.vicinal.cluster.shared.store;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one object as a file, with one part on the heap. An object that fits into a part takes one
 * request. The object exists after {@link #sync}, which ends it. For one thread.
 */
final class ObjectOutput implements AppendableFile {
  private static final Logger logger = LoggerFactory.getLogger(ObjectOutput.class);

  /** Exceeds what encryption adds to a small file. */
  private static final int SPARE_BYTES = 16 << 10;

  private final SegmentStore store;
  private final String key;
  private final ByteBuffer part;
  private SegmentStore.@Nullable OpenUpload upload;
  private long length;
  private boolean isOpen = true;

  /** Begins an object of about so many bytes; it may get a tenth more. */
  ObjectOutput(SegmentStore store, String key, long bytes) {
    this.store = store;
    this.key = key;
    long most = bytes + bytes / 10 + SPARE_BYTES;
    long partBytes = Math.max(SegmentStore.LEAST_PART_BYTES, most / SegmentStore.MOST_PARTS);
    this.part = ByteBuffer.allocate(Math.toIntExact(Math.min(most, partBytes)));
  }

  @Override
  public String location() {
    return store.location(key);
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public int write(ByteBuffer source) {
    int count = source.remaining();
    while (source.hasRemaining()) {
      if (!part.hasRemaining()) {
        sendPart();
      }
      int piece = Math.min(source.remaining(), part.remaining());
      part.put(source.slice(source.position(), piece));
      source.position(source.position() + piece);
    }
    length += count;
    return count;
  }

  private SegmentStore.OpenUpload sendPart() {
    SegmentStore.OpenUpload open = upload == null ? store.upload(key) : upload;
    upload = open;
    open.write(part.flip());
    part.clear();
    return open;
  }

  @Override
  public void truncate(long newLength) {
    throw new IllegalStateException(location() + " is an object, which cannot be truncated");
  }

  @Override
  public void sync() {
    if (upload == null) {
      store.put(key, part.flip());
    } else {
      sendPart().finish();
    }
    isOpen = false;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  /** Deletes the parts of an object that was not ended, or leaves them to a sweep. */
  @Override
  public void close() {
    try {
      if (isOpen && upload != null) {
        upload.abort();
      }
    } catch (VicinalException e) {
      logger.warn("the parts of {} stay until the next sweep: {}", location(), e.getMessage());
    } finally {
      isOpen = false;
    }
  }
}
