package io.vicinal.core.remote;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads a remote file through the cache. It holds nothing open. Thread safe. */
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

  private PagedFile pages() {
    if (number.get() == 0) {
      number.compareAndSet(0, NUMBERS.incrementAndGet());
    }
    return new PagedFile(store, path, length, number.get());
  }

  @Override
  public void read(long position, ByteBuffer target) {
    if (target.remaining() > length - position) {
      throw new DamagedFileException(
          location(), position, target.remaining() + " more bytes", (length - position) + " bytes");
    }
    PagedFile pages = pages();
    int end = PagedFile.covering(position + target.remaining());
    for (long next = position; target.hasRemaining(); ) {
      int page = PagedFile.at(next);
      int skipped = (int) (next - PagedFile.start(page));
      ByteBuffer run = fetcher.read(pages, page, end, readAhead);
      int count = Math.min(target.remaining(), run.remaining() - skipped);
      target.put(run.slice(skipped, count));
      next += count;
    }
  }

  @Override
  public void prefetch(long from, long to) {
    fetcher.announce(pages(), PagedFile.at(from), PagedFile.covering(Math.min(to, length)));
  }

  @Override
  public void dropCopies(long position) {
    fetcher.forget(pages(), PagedFile.at(position));
  }

  @Override
  public MappedRegion map(long position, long count) {
    return MappedRegion.copyOf(this, position, count);
  }

  @Override
  public void close() {}
}
