package io.vicinal.spark.write;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.RecordId;
import io.vicinal.core.bulk.TemporaryFolder;
import java.io.Serializable;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a task of a {@link SegmentJob}. Of the rows of an id it keeps the first that is
 * not refused.
 */
final class SortedRowsWriter<T extends Serializable> implements DataWriter<InternalRow> {
  private final BufferAllocator allocator = new RootAllocator();
  private final TaskSegments<T> segments;

  private final long bufferBytes;

  private final RowCheck check;
  private final IdSample ids;
  private final RowBuffer rows;

  private @Nullable RecordId lastId;

  /** What the keeper has said of the segments of a task. */
  record Kept<T>(List<T> segments, IdSample ids) implements IdSample.Holder {
    private static final long serialVersionUID = 1L;
  }

  SortedRowsWriter(SegmentJob.Writers<T> job) {
    CollectionSpec spec = job.spec().read();
    this.ids = new IdSample(job.tasks());
    this.bufferBytes = job.settings().bufferBytes();
    this.check = new RowCheck(spec.schema(), job.columns());
    this.rows =
        new RowBuffer(
            () ->
                RowBatch.create(
                    spec.schema(), job.columns(), job.settings().batchRows(), allocator));
    this.segments = new TaskSegments<>(spec, job, TemporaryFolder.create(), allocator);
  }

  @Override
  public void write(InternalRow row) {
    if (check.id(row).equals(lastId)) {
      // A bad row is refused as in any other write, also where a later one takes its place.
      ids.add(check.admit(row).id);
      return;
    }
    lastId = rows.add(row);
    ids.add(lastId);
    if (rows.isFull(bufferBytes)) {
      spill();
      segments.buildIfDue();
    }
  }

  @Override
  public WriterCommitMessage commit() {
    spill();
    return new Kept<>(segments.finish(), ids.finish());
  }

  private void spill() {
    segments.add(rows.batches());
    rows.clear();
  }

  /** What it has kept is deleted when the job ends, as is that of an attempt that was killed. */
  @Override
  public void abort() {}

  @Override
  public void close() {
    rows.clear();
    segments.close();
    allocator.close();
  }
}
