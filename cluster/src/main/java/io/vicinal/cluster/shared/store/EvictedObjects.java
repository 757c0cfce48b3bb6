package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reads the evicted files of a node from the store, through a cache of pages that it opens at the
 * first read. All readers of an object share its pages. Thread safe.
 */
public final class EvictedObjects implements BackingStore {
  private final SharedLocation location;
  private final long pageBytes;
  private final StoreKeys keys;
  private final FolderHolds holds;
  private final MemoryBudget budget;
  private final CircuitBreaker breaker = new CircuitBreaker(Duration.ofSeconds(1));

  // Guarded by this object's monitor.
  private final Map<String, OpenObject> open = new HashMap<>();
  private @Nullable Pages pages;
  private boolean hasPagesOfClosedFiles;
  private boolean isClosed;

  private record Pages(RangeCache cache, Reservation memory) {}

  EvictedObjects(
      SharedLocation location,
      long pageBytes,
      StoreKeys keys,
      FolderHolds holds,
      MemoryBudget budget) {
    this.location = location;
    this.pageBytes = pageBytes;
    this.keys = keys;
    this.holds = holds;
    this.budget = budget;
  }

  @Override
  public synchronized ReadableFile open(String folder, String name, long length) {
    OpenObject object =
        open.computeIfAbsent(folder + "/" + name, key -> new OpenObject(key, length));
    holds.begin(object.folder);
    object.readers++;
    return new Reader(object);
  }

  private synchronized void release(OpenObject object) {
    holds.end(object.folder);
    if (--object.readers == 0) {
      open.remove(object.key);
      hasPagesOfClosedFiles |= object.cached != null;
    }
  }

  @Override
  public Set<String> list(String folder) {
    return new ObjectRanges(location.store().reader(), keys, breaker, 0).list(folder).keySet();
  }

  @Override
  public synchronized void forgetClosedFiles() {
    if (hasPagesOfClosedFiles && pages != null) {
      pages.cache().clear();
      hasPagesOfClosedFiles = false;
    }
  }

  /** The bytes that readers of evicted files have fetched. */
  public synchronized long fetchedBytes() {
    return pages == null ? 0 : pages.cache().statistics().fetchedBytes();
  }

  /** Reads other files through the same pages, until {@link #forgetDirectories}. */
  public synchronized StorageDirectory directory(RemoteFiles files) {
    return ranges(files.location("")).directory(files);
  }

  /** Has the next purge remove the pages that were read through {@link #directory}. */
  public synchronized void forgetDirectories() {
    hasPagesOfClosedFiles = true;
  }

  private RangeCache ranges(String wanted) {
    if (isClosed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "Cannot read " + wanted + ": the node is stopping");
    }
    if (pages == null) {
      Path directory = location.pageDirectory();
      RangeCache cache =
          keys.isEncrypted()
              ? RangeCache.openEncrypted(directory, pageBytes)
              : RangeCache.open(directory, pageBytes);
      pages = new Pages(cache, budget.charge(MemoryPart.CACHES, RangeCache.memoryBytes(pageBytes)));
    }
    return pages.cache();
  }

  private synchronized ReadableFile cache(OpenObject object) {
    RangeCache cache = ranges(object.key);
    ReadableFile cached = object.cached;
    if (cached == null) {
      RemoteFiles ranges =
          new ObjectRanges(location.store().reader(), keys, breaker, object.length);
      cached = cache.file(ranges, object.key, object.length);
      object.cached = cached;
    }
    return cached;
  }

  /** Fails the reads that are under way, and deletes the pages. */
  synchronized void close() {
    if (pages != null && !isClosed) {
      pages.cache().close();
      pages.memory().close();
    }
    isClosed = true;
  }

  private static final class OpenObject {
    private final String key;
    private final JobFolder folder;
    private final long length;
    private int readers;

    /** Null until it is read. */
    private volatile @Nullable ReadableFile cached;

    OpenObject(String key, long length) {
      this.key = key;
      this.folder = JobFolder.ofKey(key).orElseThrow();
      this.length = length;
    }
  }

  private final class Reader implements ReadableFile {
    private final OpenObject object;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);

    Reader(OpenObject object) {
      this.object = object;
    }

    private ReadableFile cached() {
      ReadableFile cached = object.cached;
      return cached == null ? cache(object) : cached;
    }

    @Override
    public String location() {
      return location.store().location(object.key);
    }

    @Override
    public long length() {
      return object.length;
    }

    @Override
    public void read(long position, ByteBuffer target) {
      cached().read(position, target);
    }

    @Override
    public void prefetch(long from, long to) {
      cached().prefetch(from, to);
    }

    @Override
    public void dropCopies(long position) {
      cached().dropCopies(position);
    }

    @Override
    public MappedRegion map(long position, long count) {
      return MappedRegion.copyOf(this, position, count);
    }

    @Override
    public void close() {
      if (isOpen.getAndSet(false)) {
        release(object);
      }
    }
  }
}
