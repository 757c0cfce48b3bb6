package io.vicinal.spark.directory;

import io.vicinal.api.ScanRequest;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.SegmentReader;
import io.vicinal.spark.columns.ArrowColumns;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.vectorized.ColumnarBatch;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Opens the segments of a scan on executors. No index is fetched.
 *
 * @param columns what is read, in this order
 * @param filter as text; null for all records
 */
record SegmentScans(SegmentSource source, ArrowColumns columns, @Nullable String filter)
    implements PartitionReaderFactory {
  private static final long serialVersionUID = 1L;

  private static final BufferAllocator BATCHES = new RootAllocator();

  record Partition(ShippedSegment segment) implements InputPartition {
    private static final long serialVersionUID = 1L;
  }

  @Override
  public boolean supportColumnarReads(InputPartition partition) {
    return true;
  }

  @Override
  public PartitionReader<ColumnarBatch> createColumnarReader(InputPartition partition) {
    return DirectoryDamage.advising(() -> open(((Partition) partition).segment()));
  }

  private Batches open(ShippedSegment segment) {
    RoaringBitmap deleted = source.deleted(segment);
    SchemaVersion schema = source.spec().schemas().current();
    BatchScan scan =
        source.withRows(
            segment, files -> SegmentReader.scan(files, deleted, schema, request(), BATCHES));
    return new Batches(scan, columns.batch(scan.root()));
  }

  @Override
  public PartitionReader<InternalRow> createReader(InputPartition partition) {
    throw new UnsupportedOperationException("scans are columnar");
  }

  private ScanRequest request() {
    ScanRequest all = ScanRequest.ALL.returning(columns.projection());
    return filter == null ? all : all.where(FilterParser.parse(filter));
  }

  /** Shows the batches of a segment to Spark, without another copy. */
  private record Batches(BatchScan scan, ColumnarBatch batch)
      implements PartitionReader<ColumnarBatch> {
    @Override
    public boolean next() {
      boolean loaded = DirectoryDamage.advising(scan::loadNext);
      batch.setNumRows(scan.root().getRowCount());
      return loaded;
    }

    @Override
    public ColumnarBatch get() {
      return batch;
    }

    @Override
    public void close() {
      scan.close();
    }
  }
}
