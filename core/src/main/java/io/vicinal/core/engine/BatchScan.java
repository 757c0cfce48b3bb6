package io.vicinal.core.engine;

import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Returns the rows of a scan as Arrow batches, as an Arrow reader does: it loads one root again and
 * again. For one thread.
 */
public interface BatchScan extends AutoCloseable {
  /** The root whose vectors {@link #loadNext} fills: the id, then the fields projected. */
  VectorSchemaRoot root();

  /**
   * Loads the next batch; false, and no rows, after the last. Changes and digests have empty ones.
   */
  boolean loadNext();

  /** Frees the root, and what the scan reads; idempotent. */
  @Override
  void close();
}
