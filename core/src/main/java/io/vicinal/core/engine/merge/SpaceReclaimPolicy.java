package io.vicinal.core.engine.merge;

import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.segment.SealedSegment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to reclaim the space of deleted rows, superseded files and idle growing segments.
 *
 * <p>Compaction sees only what a checkpoint has brought to disk, and neither deletes nor updates of
 * a few records ever fill a segment. So dead rows themselves make a checkpoint due: under writes
 * when they outnumber the live ones, and without writes as soon as a segment is worth rewriting.
 *
 * <p>A growing segment has each vector twice, in its rows and in its index. So a large one is also
 * sealed once its writes have ended.
 *
 * <p>For one thread at a time.
 */
public final class SpaceReclaimPolicy {
  /** A collection without a write for so long is idle. Checkpoints are at least as far apart. */
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** How long a checkpoint that changed nothing, on a full disk perhaps, is not repeated. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  /** Less than this is not worth the files of a segment. */
  private static final long LEAST_BYTES = 256 << 10;

  /** A large growing segment is sealed after so long without a write. */
  static final Duration LOAD_ENDED = Duration.ofSeconds(10);

  /** Sealing smaller ones would give a writer of periodic batches many more merges. */
  static final long LARGE_GROWING_BYTES = 128 << 20;

  /** What is due. */
  public enum Step {
    NOTHING,
    /** A checkpoint, and the compaction that follows it. */
    REWRITE,
    /** Deleting the segments that only older manifests name. */
    DELETE_SUPERSEDED
  }

  private @Nullable LogPosition seen;
  private long writtenAt;
  private long rewriteAt;
  private long retryAt;
  private @Nullable LogPosition rewritten;
  private long cleanedVersion;

  /**
   * What is due now; the caller does it.
   *
   * @param manifestVersion that of the newest manifest
   * @param growingBytes the memory of the growing segment
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  public Step next(EngineView view, long manifestVersion, long growingBytes, long now) {
    if (!view.position().equals(seen)) {
      writtenAt = now;
      rewriteAt = seen == null ? now + IDLE.toNanos() : rewriteAt;
      seen = view.position();
    }
    boolean idle = now - writtenAt >= IDLE.toNanos();
    boolean hasLoaded =
        growingBytes >= LARGE_GROWING_BYTES && now - writtenAt >= LOAD_ENDED.toNanos();
    if (now - (view.position().equals(rewritten) ? retryAt : rewriteAt) >= 0
        && (idle || view.deletedRows() > view.liveRows())
        && (hasLoaded || recoverableBytes(view) >= LEAST_BYTES)) {
      rewritten = seen;
      rewriteAt = now + IDLE.toNanos();
      retryAt = now + RETRY.toNanos();
      return Step.REWRITE;
    }
    if (idle && manifestVersion != cleanedVersion) {
      cleanedVersion = manifestVersion;
      return Step.DELETE_SUPERSEDED;
    }
    return Step.NOTHING;
  }

  /** About what the dead rows take in the segments that compaction would rewrite. */
  private static long recoverableBytes(EngineView view) {
    long bytes = 0;
    for (SegmentView segment : view.segments()) {
      if (Compaction.isWorthRewriting(segment)) {
        long all =
            segment.segment() instanceof SealedSegment
                ? segment.bytes()
                : segment.rows().rowGroups().stream().mapToLong(RowGroup::bytes).sum();
        bytes += all / segment.rows().count() * segment.deleted().getCardinality();
      }
    }
    return bytes;
  }
}
