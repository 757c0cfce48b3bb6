package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.remote.SegmentStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Says where a node keeps shared segments, and how much of them stays on its disk.
 *
 * @param store is closed by the caller, after the database
 * @param dataDirectory that of the node
 * @param cacheBytes the most that local copies and cached pages take; half of the disk if empty
 */
public record SharedLocation(
    SegmentStore store, Path dataDirectory, OptionalLong cacheBytes, VersionTimes versions) {
  /**
   * The times of the versions of shared collections.
   *
   * @param interval between two versions of a collection that changes
   * @param retention for how long a version stays after the next one has been published
   */
  public record VersionTimes(Duration interval, Duration retention) {
    /** For a node that publishes only the versions that it is asked for. */
    public static final VersionTimes ON_REQUEST =
        new VersionTimes(Duration.ofDays(100 * 365), Duration.ZERO);
  }

  /** That of a node which publishes no version on its own. */
  public SharedLocation(SegmentStore store, Path dataDirectory, OptionalLong cacheBytes) {
    this(store, dataDirectory, cacheBytes, VersionTimes.ON_REQUEST);
  }

  /** The subdirectory with the cached pages of evicted files. */
  static final String PAGE_DIRECTORY = "shared-cache";

  Path pageDirectory() {
    return dataDirectory.resolve(PAGE_DIRECTORY);
  }

  /** The error of a node without a location, for an action such as "take an upload". */
  public static VicinalException missing(String action) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot %s: this node has no shared.location; set that option on every node"
            .formatted(action));
  }
}
