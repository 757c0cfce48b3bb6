package io.vicinal.core.remote;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads a remote file page by page through the cache. It holds nothing open. Thread safe. */
final class RemoteFile implements ReadableFile {
  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final RemoteFiles store;
  private final String path;
  private final long length;
  private final Fetcher fetcher;
  private final ReadAhead readAhead = new ReadAhead();

  /** Names its pages in the cache; 0 until one is wanted. */
  private final AtomicInteger number = new AtomicInteger();

  RemoteFile(RemoteFiles store, String path, long length, Fetcher fetcher) {
    this.store = store;
    this.path = path;
    this.length = length;
    this.fetcher = fetcher;
  }

  @Override
  public String location() {
    return store.location(path);
  }

  @Override
  public long length() {
    return length;
  }

  private Pages pages() {
    if (number.get() == 0) {
      number.compareAndSet(0, NUMBERS.incrementAndGet());
    }
    return new Pages(store, path, length, number.get());
  }

  @Override
  public void read(long position, ByteBuffer target) {
    if (target.remaining() > length - position) {
      throw new DamagedFileException(
          location(), position, target.remaining() + " more bytes", (length - position) + " bytes");
    }
    Pages pages = pages();
    int end = Pages.covering(position + target.remaining());
    for (long next = position; target.hasRemaining(); ) {
      int page = Pages.at(next);
      int skipped = (int) (next - Pages.start(page));
      int count = Math.min(target.remaining(), Pages.BYTES - skipped);
      target.put(fetcher.read(pages, page, end, readAhead).slice(skipped, count));
      next += count;
    }
  }

  @Override
  public void prefetch(long from, long to) {
    fetcher.announce(pages(), Pages.at(from), Pages.covering(Math.min(to, length)));
  }

  /** Under a new number it has no pages, and the cache evicts the old ones in time. */
  @Override
  public void dropCopies() {
    number.set(NUMBERS.incrementAndGet());
  }

  @Override
  public MappedRegion map(long position, long count) {
    return MappedRegion.copyOf(this, position, count);
  }

  @Override
  public void close() {}
}
