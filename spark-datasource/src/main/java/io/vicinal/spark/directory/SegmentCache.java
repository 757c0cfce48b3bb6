package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.SegmentReader;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the open segments that the tasks of an executor share. While their total size exceeds the
 * limit, it closes the least recently used segment that no task holds. A segment in use is never
 * closed, which a library's cache does not guarantee.
 *
 * <p>Thread safe. The monitor guards the map and the counts. A segment is opened outside of it, by
 * one task while the others that want it wait; after a failure the next one tries.
 */
final class SegmentCache {
  private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long used;

  /** A use of a segment, which ends when it is closed. For one thread. */
  final class Lease implements AutoCloseable {
    private final Entry entry;
    private final long limit;

    private Lease(Entry entry, long limit) {
      this.entry = entry;
      this.limit = limit;
    }

    /**
     * The segment, which is opened unless it is open.
     *
     * @param opening says what the segment takes as soon as it knows, and room is made then
     */
    SegmentReader open(Function<LongConsumer, SegmentReader> opening) {
      return entry.open(() -> opening.apply(bytes -> count(entry, bytes, limit)));
    }

    /** Has later leases open the segment anew. It is closed after its present users. */
    void discard() {
      forget(entry);
    }

    @Override
    public void close() {
      release(entry, limit);
    }
  }

  /**
   * Begins a use of a segment, which is not closed from now on.
   *
   * @param key the same for the same files only
   * @param limit for all segments, before this one is opened and when the lease ends
   */
  synchronized Lease lease(String key, long limit) {
    Entry entry = entries.computeIfAbsent(key, absent -> new Entry());
    entry.users++;
    return new Lease(entry, limit);
  }

  private synchronized void count(Entry entry, long bytes, long limit) {
    used += bytes - entry.bytes;
    entry.bytes = bytes;
    shrinkTo(limit);
  }

  private synchronized void release(Entry entry, long limit) {
    entry.users--;
    if (entry.isDiscarded && entry.users == 0) {
      used -= entry.bytes;
      entry.close();
    }
    shrinkTo(limit);
  }

  private synchronized void forget(Entry entry) {
    entry.isDiscarded = true;
    entries.values().remove(entry);
  }

  private synchronized void shrinkTo(long limit) {
    Iterator<Entry> oldest = entries.values().iterator();
    while (used > limit && oldest.hasNext()) {
      Entry entry = oldest.next();
      if (entry.users == 0) {
        oldest.remove();
        used -= entry.bytes;
        entry.close();
      }
    }
  }

  private static final class Entry {
    private long bytes;
    private final ReentrantLock lock = new ReentrantLock();
    private int users;
    private boolean isDiscarded;
    private @Nullable SegmentReader reader;

    SegmentReader open(Supplier<SegmentReader> opening) {
      try {
        lock.lockInterruptibly();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "interrupted while another task fetches a segment", e);
      }
      try {
        if (reader == null) {
          reader = opening.get();
        }
        return reader;
      } finally {
        lock.unlock();
      }
    }

    /** Without the lock: whoever opened it has passed the monitor since. */
    void close() {
      if (reader != null) {
        reader.close();
      }
    }
  }
}
