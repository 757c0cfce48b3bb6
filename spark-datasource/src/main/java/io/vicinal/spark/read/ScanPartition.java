package io.vicinal.spark.read;

import io.vicinal.spark.connection.ConnectionSettings;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.connector.read.InputPartition;

/** A part of a scan that one task reads. */
interface ScanPartition extends InputPartition {
  /** Asks for it, with the settings of the node that planned the scan. */
  Batches open(ConnectionSettings connection);

  /** What a node answers: one root, loaded again and again. For one thread at a time. */
  interface Batches extends AutoCloseable {
    VectorSchemaRoot root();

    /** Loads the next batch; false after the last. */
    boolean loadNext();

    /** The distances that the node has computed for them. */
    default long distanceComputations() {
      return 0;
    }

    @Override
    void close();
  }
}
