package io.vicinal.server.flight.scan;

import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Returns the records of a scan as batches, by loading one root again and again. For one thread at
 * a time.
 */
public interface BatchSource extends AutoCloseable {
  /** The root that {@link #loadNext} fills: id, then the projected fields. */
  VectorSchemaRoot root();

  /**
   * Loads the next batch; false after the last. Only changes and a {@link Reduction} have empty
   * ones.
   */
  boolean loadNext();

  /** Frees the root and what the scan holds; idempotent. */
  @Override
  void close();
}
