package io.vicinal.cluster.shared;

import io.vicinal.core.remote.SegmentStore;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Says where a node keeps shared segments, and how much of them stays on its disk.
 *
 * @param store is closed by the caller, after the database
 * @param dataDirectory that of the node
 * @param cacheBytes the most that local copies and cached pages take; half of the disk if empty
 */
public record SharedLocation(SegmentStore store, Path dataDirectory, OptionalLong cacheBytes) {
  /** The subdirectory with the cached pages of evicted files. */
  static final String PAGE_DIRECTORY = "shared-cache";

  Path pageDirectory() {
    return dataDirectory.resolve(PAGE_DIRECTORY);
  }
}
