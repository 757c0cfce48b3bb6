package io.vicinal.server.flight.scan;

import io.vicinal.core.engine.BatchScan;
import org.apache.arrow.vector.VectorSchemaRoot;

/** A scan whose batches go to a client. A {@link Reduction} may also return empty batches. */
public interface BatchSource extends BatchScan {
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
