package io.vicinal.core.shared;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import java.nio.ByteBuffer;
import org.roaringbitmap.RoaringBitmap;

/** Reads a file from the object store, except for the blocks that its excerpt has. Thread safe. */
final class EvictedFile implements ReadableFile {
  private static final int BLOCK_BYTES = Excerpt.BLOCK_BYTES;

  private final ReadableFile stored;
  private final ReadableFile excerpt;
  private final long excerptStart;
  private final RoaringBitmap local;

  /**
   * A file that takes over two others.
   *
   * @param local the blocks that the excerpt has from its start on
   */
  EvictedFile(ReadableFile stored, ReadableFile excerpt, long excerptStart, RoaringBitmap local) {
    this.stored = stored;
    this.excerpt = excerpt;
    this.excerptStart = excerptStart;
    this.local = local;
  }

  static int block(long position) {
    return (int) (position / BLOCK_BYTES);
  }

  @Override
  public String location() {
    return stored.location();
  }

  @Override
  public long length() {
    return stored.length();
  }

  @Override
  public void read(long position, ByteBuffer target) {
    long end = position + target.remaining();
    for (long from = position; from < end; ) {
      long to = Math.min(end, endOfRun(from));
      ByteBuffer run = target.slice(target.position(), (int) (to - from));
      if (local.contains(block(from))) {
        long blocksBefore = local.rankLong(block(from)) - 1;
        excerpt.read(excerptStart + blocksBefore * BLOCK_BYTES + from % BLOCK_BYTES, run);
      } else {
        readStored(from, run);
      }
      target.position(target.position() + run.capacity());
      from = to;
    }
  }

  private void readStored(long position, ByteBuffer run) {
    try {
      StoreRetry.retrying(() -> stored.read(position, run.clear()));
    } catch (DamagedFileException e) {
      throw new DamagedObjectException(e);
    }
  }

  /** Where the blocks end that are in the same place as that of a position. */
  private long endOfRun(long position) {
    int block = block(position);
    long next = local.contains(block) ? local.nextAbsentValue(block) : local.nextValue(block);
    return next < 0 ? Long.MAX_VALUE : next * BLOCK_BYTES;
  }

  @Override
  public void prefetch(long from, long to) {
    for (long start = from; start < to; start = endOfRun(start)) {
      if (!local.contains(block(start))) {
        stored.prefetch(start, Math.min(to, endOfRun(start)));
      }
    }
  }

  @Override
  public void dropCopies(long position) {
    stored.dropCopies(position);
  }

  @Override
  public MappedRegion map(long position, long count) {
    return MappedRegion.copyOf(this, position, count);
  }

  @Override
  public void close() {
    stored.close();
    excerpt.close();
  }
}
