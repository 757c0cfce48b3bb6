package io.vicinal.server.backfill;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.VicinalException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the windows of a backfill from one scan, in the order in which the records are stored.
 *
 * <p>An open scan keeps replaced segments, and a new scan has to pass the filled records again. So
 * a scan stays open for a multiple of the time that its first window took. Starting again then
 * takes a fixed share of the time, however large the collection is. For one thread.
 */
final class WindowScan implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(WindowScan.class);
  private static final int LIFETIME_FACTOR = 50;

  private final MissingVectors missing;
  private final RefusedTexts refused;
  private final LongSupplier nanoTime;
  private @Nullable RecordCursor records;
  private long expiresAt;

  WindowScan(MissingVectors missing, RefusedTexts refused, LongSupplier nanoTime) {
    this.missing = missing;
    this.refused = refused;
    this.nanoTime = nanoTime;
  }

  /** The next window. It is empty only if a whole new scan has found nothing to embed. */
  MissingVectors.Window next() {
    if (records != null) {
      try {
        MissingVectors.Window window = read(records);
        if (!window.idsByText.isEmpty()) {
          return window;
        }
      } catch (VicinalException e) {
        // Another node may have ended the idle scan. The new scan meets any lasting failure.
        logger.debug("the scan of a backfill starts again", e);
      }
    }
    long start = nanoTime.getAsLong();
    records = missing.scan();
    MissingVectors.Window first = read(records);
    expiresAt = start + LIFETIME_FACTOR * (nanoTime.getAsLong() - start);
    return first;
  }

  private MissingVectors.Window read(RecordCursor open) {
    boolean hasMore = false;
    try {
      MissingVectors.Window window = missing.next(open, refused);
      hasMore = open.hasNext();
      return window;
    } finally {
      if (!hasMore) {
        close();
      }
    }
  }

  /** To be called often while a window is filled. */
  void closeIfExpired() {
    if (nanoTime.getAsLong() - expiresAt > 0) {
      close();
    }
  }

  @Override
  public void close() {
    RecordCursor open = records;
    records = null;
    if (open != null) {
      open.close();
    }
  }
}
