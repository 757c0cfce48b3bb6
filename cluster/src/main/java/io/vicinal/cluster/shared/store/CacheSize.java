package io.vicinal.cluster.shared.store;

import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.RangeCache;

/** Divides the cache of shared segments between whole files and the pages of evicted ones. */
public record CacheSize(long fileBytes, long pageBytes) {
  /** The index of so many bytes of pages takes some MiB of heap. */
  private static final long MOST_PAGE_BYTES = 4L << 30;

  /** The division on a disk. A disk of unknown size has no limit unless the location sets one. */
  static CacheSize of(SharedLocation location, StorageDirectory disk) {
    long half = disk.totalBytes() == 0 ? Long.MAX_VALUE : disk.totalBytes() / 2;
    long bytes = location.cacheBytes().orElse(half);
    long pages = Math.max(RangeCache.LEAST_BYTES, Math.min(MOST_PAGE_BYTES, bytes / 4));
    return new CacheSize(Math.max(0, bytes - pages), pages);
  }
}
