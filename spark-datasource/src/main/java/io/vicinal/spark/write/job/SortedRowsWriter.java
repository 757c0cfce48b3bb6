package io.vicinal.spark.write.job;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.spark.write.RowBuffer;
import io.vicinal.spark.write.metrics.IdSample;
import io.vicinal.spark.write.metrics.WriteMetrics;
import io.vicinal.spark.write.row.RowBatch;
import io.vicinal.spark.write.row.RowCheck;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a task of a {@link SegmentJob}. Of the rows of an id it keeps the first that is
 * not refused.
 */
final class SortedRowsWriter<T extends Serializable> implements DeltaWriter<InternalRow> {
  /** Of all tasks: the driver collects them. */
  private static final int MOST_DELETES = 1 << 21;

  private final BufferAllocator allocator = new RootAllocator();
  private final TaskSegments<T> segments;

  private final Consumer<VectorSchemaRoot> embedding;
  private final long bufferBytes;

  private final RowCheck check;
  private final IdSample ids;
  private final RowBuffer rows;

  private final List<RecordId> removed = new ArrayList<>();
  private final int mostDeletes;
  private final boolean hasTextIds;
  private @Nullable RecordId lastId;
  private long spilledBytes;

  /** What the keeper has said of the segments of a task. */
  @DefaultSerializer(JavaSerializer.class) // Spark's Kryo cannot serialize a record.
  record Kept<T>(List<T> segments, IdList removed, IdSample ids) implements IdSample.Holder {
    private static final long serialVersionUID = 1L;
  }

  SortedRowsWriter(SegmentJob.Writers<T> job) {
    CollectionSpec spec = job.spec().read();
    this.embedding = job.keeper().embedding();
    this.ids = new IdSample(job.tasks());
    this.mostDeletes = MOST_DELETES / job.tasks();
    this.hasTextIds = spec.schema().idType() == IdType.STRING;
    this.bufferBytes = job.settings().bufferBytes();
    this.check = new RowCheck(spec.schema(), job.columns());
    this.rows =
        new RowBuffer(() ->
            RowBatch.create(spec.schema(), job.columns(), job.settings().batchRows(), allocator));
    this.segments = new TaskSegments<>(spec, job, TemporaryFolder.create(), allocator);
  }

  @Override
  public void insert(InternalRow row) {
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
  public void update(InternalRow metadata, InternalRow id, InternalRow row) {
    insert(row);
  }

  @Override
  public void delete(InternalRow metadata, InternalRow id) {
    if (removed.size() == mostDeletes) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "a task has over %d deletes; expected at most %d in all tasks of one version"
              .formatted(mostDeletes, MOST_DELETES));
    }
    removed.add(
        hasTextIds ? RecordId.of(id.getUTF8String(0).toString()) : RecordId.of(id.getLong(0)));
  }

  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return WriteMetrics.values(spilledBytes + rows.bytes());
  }

  @Override
  public WriterCommitMessage commit() {
    spill();
    return new Kept<>(segments.finish(), IdList.of(removed), ids.finish());
  }

  private void spill() {
    rows.batches().forEach(embedding);
    segments.add(rows.batches());
    spilledBytes += rows.bytes();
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
