package io.vicinal.spark.read;

import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.connection.PositionOptions;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;

/** A read whose partitions are {@link ScanPartition}s: Arrow batches that a node sends. */
interface NodeScan extends Scan, Batch {
  /** The records that it is about. */
  VicinalScan records();

  @Override
  default Batch toBatch() {
    PositionOptions.in(records().options()).checkBatch();
    return this;
  }

  @Override
  default PartitionReaderFactory createReaderFactory() {
    return new ScanReaders(
        records().collection().connection(),
        ArrowColumns.of(records().collection().schema(), readSchema()));
  }

  @Override
  default ColumnarSupportMode columnarSupportMode() {
    return ColumnarSupportMode.SUPPORTED;
  }

  @Override
  default CustomMetric[] supportedCustomMetrics() {
    return ScanMetrics.all();
  }
}
