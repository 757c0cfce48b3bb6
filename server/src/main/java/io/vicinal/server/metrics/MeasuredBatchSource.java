package io.vicinal.server.metrics;

import io.vicinal.server.flight.scan.BatchSource;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Counts the rows of a scan in batches, and measures the time until the scan is closed. */
record MeasuredBatchSource(BatchSource batches, OngoingOperation scan, NodeMetrics metrics)
    implements BatchSource {
  @Override
  public VectorSchemaRoot root() {
    return batches.root();
  }

  @Override
  public boolean loadNext() {
    boolean loaded = scan.step(batches::loadNext);
    metrics.scanned(loaded ? batches.root().getRowCount() : 0);
    return loaded;
  }

  @Override
  public void close() {
    scan.end();
    batches.close();
  }
}
