package io.vicinal.server.flight.scan;

import io.vicinal.core.engine.BatchScan;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Returns the records of a scan as batches, by loading one root again and again. For one thread at
 * a time.
 */
public interface BatchSource extends BatchScan {
  /** The root that {@link #loadNext} fills: id, then the projected fields. */
  @Override
  VectorSchemaRoot root();

  /**
   * Loads the next batch; false after the last. Only changes and a {@link Reduction} have empty
   * ones.
   */
  @Override
  boolean loadNext();

  /** Frees the root and what the scan holds; idempotent. */
  @Override
  void close();

  /** Takes over a scan of the engine. */
  static BatchSource of(BatchScan rows) {
    return new BatchSource() {
      @Override
      public VectorSchemaRoot root() {
        return rows.root();
      }

      @Override
      public boolean loadNext() {
        return rows.loadNext();
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }
}
