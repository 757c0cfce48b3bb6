package io.vicinal.core.engine.merge;

import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Fits compactions onto the disk, which holds their sources and their result at the same time. Only
 * a rewrite that frees space may use the headroom.
 *
 * <p>For the thread that compacts, but for {@link #isPutOff}.
 */
final class MergeRoom {
  /** The share of the disk that an optional merge leaves free if a snapshot keeps a source. */
  private static final double FREE_BESIDE_SNAPSHOTS = 0.25;

  private final StorageDirectory directory;
  private final LongPredicate isInSnapshot;
  private volatile boolean isPutOff;

  /** The least free bytes with which a rewrite that was put off would run. */
  private long neededToReclaim = Long.MAX_VALUE;

  /** The predicate tells by the id of a segment whether a snapshot keeps its files. */
  MergeRoom(StorageDirectory directory, LongPredicate isInSnapshot) {
    this.directory = directory;
    this.isInSnapshot = isInSnapshot;
  }

  /** Forgets what the last choice of a compaction has put off. */
  void beginChoice() {
    isPutOff = false;
    neededToReclaim = Long.MAX_VALUE;
  }

  /** Whether the live rows of some segments fit; otherwise their compaction is put off. */
  boolean admits(List<SegmentView> sources) {
    DiskLevels levels = DiskLevels.of(directory);
    boolean isRewrite = sources.stream().allMatch(Compaction::isWorthRewriting);
    boolean reclaims = isRewrite && !isAnyInSnapshot(sources);
    long needed =
        sources.stream().mapToLong(MergeRoom::liveBytes).sum()
            + (reclaims ? levels.forFiles() : levels.headroom());
    if (levels.size() == 0 || needed <= directory.freeBytes()) {
      return true;
    }
    isPutOff = true;
    if (isRewrite) {
      neededToReclaim = Math.min(neededToReclaim, needed);
    }
    return false;
  }

  /**
   * Whether a merge leaves half of the space above the headroom to the writes that come meanwhile.
   * If a snapshot keeps a source, the space does not come back. The merges of all shards then stop
   * at one level, since each would otherwise halve the free space again.
   */
  boolean isAmpleFor(List<SegmentView> sources) {
    DiskLevels levels = DiskLevels.of(directory);
    if (levels.size() == 0) {
      return true;
    }
    long bytes = sources.stream().mapToLong(MergeRoom::liveBytes).sum();
    long left = directory.freeBytes() - bytes;
    return left - levels.headroom() >= bytes
        && (left >= FREE_BESIDE_SNAPSHOTS * levels.size() || !isAnyInSnapshot(sources));
  }

  private boolean isAnyInSnapshot(List<SegmentView> sources) {
    return sources.stream().anyMatch(each -> isInSnapshot.test(each.segment().id()));
  }

  private static long liveBytes(SegmentView segment) {
    return (long) ((double) segment.bytes() * segment.liveRows() / segment.rows().count());
  }

  /** Whether the last choice left out a compaction for lack of room. */
  boolean isPutOff() {
    return isPutOff;
  }

  /** Why deleted rows keep their space after the last choice, if the disk is the cause. */
  Optional<VicinalException> refusal() {
    return neededToReclaim == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(DiskLevels.refusal(directory, neededToReclaim, "compact"));
  }
}
