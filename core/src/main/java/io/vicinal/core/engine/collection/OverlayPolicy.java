package io.vicinal.core.engine.collection;

import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.view.VectorOverlay;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Decides when the overlays of a backfill need a checkpoint. */
final class OverlayPolicy {
  /** A backfill that fills nothing for so long has probably ended. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Fewer rows wait out a pause, or a slow model would cause a checkpoint for each of its calls.
   */
  private static final int LEAST_ROWS = 10_000;

  private long seenRows;
  private long changedAt;
  private OptionalLong triedAt = OptionalLong.empty();

  /**
   * Whether they, with the stored bytes of their rows, have reached the limits of a growing
   * segment.
   */
  static boolean areFull(List<VectorOverlay> overlays, long rowBytes, StorageOptions limits) {
    return rows(overlays) >= limits.maxGrowingRows()
        || rowBytes + overlays.stream().mapToLong(VectorOverlay::filledBytes).sum()
            >= limits.maxGrowingBytes();
  }

  /**
   * Whether their backfill has paused or ended. For one thread at a time.
   *
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  boolean areDue(List<VectorOverlay> overlays, SchemaVersion current, long now) {
    long rows = rows(overlays);
    if (rows != seenRows) {
      seenRows = rows;
      changedAt = now;
      triedAt = OptionalLong.empty();
    }
    boolean hasPaused = rows >= LEAST_ROWS && now - changedAt >= PAUSE_NANOS;
    boolean hasEnded =
        overlays.stream()
            .anyMatch(
                each -> !VectorOverlay.isAllowed(each.version(), each.field().name(), current));
    boolean isDue =
        (hasPaused || hasEnded) && (triedAt.isEmpty() || now - triedAt.getAsLong() >= RETRY_NANOS);
    if (isDue) {
      triedAt = OptionalLong.of(now);
    }
    return isDue;
  }

  private static long rows(List<VectorOverlay> overlays) {
    return overlays.stream().mapToLong(each -> each.filled().getLongCardinality()).sum();
  }
}
