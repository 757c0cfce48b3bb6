package io.vicinal.spark.write;

import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.write.metrics.ReplacedRows;
import io.vicinal.spark.write.metrics.WriteMetrics;
import io.vicinal.spark.write.row.InvalidRowHandler;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A write each of whose jobs, or epochs of a stream, is one {@link Transaction}.
 *
 * @param destination what is written to
 * @param settings how
 * @param columns the columns of the rows that come
 * @param replacement which other records go
 * @param queryId of a stream the same after each restart from its checkpoint
 * @param checkpoint used if it is a stream
 * @param replacedRows the value of {@link ReplacedRows}, once the job is committed
 * @param isDelete whether it is that of a DELETE
 */
public record AtomicWrite(
    WriteDestination destination,
    WriteSettings settings,
    StructType columns,
    Replacement replacement,
    String queryId,
    SinkCheckpoint checkpoint,
    AtomicLong replacedRows,
    boolean isDelete)
    implements DeltaWrite, MeteredWrite {

  /** The write that Spark asks for. */
  public static AtomicWrite of(
      WriteDestination destination,
      WriteSettings settings,
      LogicalWriteInfo info,
      CaseInsensitiveStringMap options,
      Replacement replacement) {
    return new AtomicWrite(
        destination,
        settings,
        info.schema(),
        replacement,
        info.queryId(),
        SinkCheckpoint.of(info.queryId(), options),
        new AtomicLong(),
        false);
  }

  /** The same write as that of a DELETE. */
  public AtomicWrite asDelete() {
    return new AtomicWrite(
        destination, settings, columns, replacement, queryId, checkpoint, replacedRows, true);
  }

  CollectionHandle collection() {
    return destination.collection();
  }

  @Override
  public String description() {
    return collection()
        + (replacement instanceof Replacement.None ? "" : ", replaced")
        + ", one commit";
  }

  @Override
  public DeltaBatchWrite toBatch() {
    return invalidRows().aroundJob(new Transaction(this, JobParts.of(collection())), queryId);
  }

  @Override
  public StreamingWrite toStreaming() {
    return invalidRows().aroundStream(new Transaction(this, JobParts.of(collection())), queryId);
  }

  private InvalidRowHandler invalidRows() {
    return InvalidRowHandler.create(collection().name(), columns, settings.onError());
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return WriteMetrics.all();
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return ReplacedRows.value(replacedRows.get());
  }

  @Override
  public String toString() {
    return description();
  }
}
