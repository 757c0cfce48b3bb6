package io.vicinal.spark.write;

import io.vicinal.api.WriteResult;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.write.metrics.IdSample;
import io.vicinal.spark.write.metrics.WriteMetrics;
import io.vicinal.spark.write.row.RowBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one task. Some batches are on their way while the next is filled; a batch's
 * memory is used again once the node has acknowledged it. The stream is opened with the first
 * batch: a task without rows, or whose first row is refused, has none.
 */
final class RecordWriter implements DataWriter<InternalRow> {
  private final RemoteCollection collection;
  private final Supplier<BatchWriter> opener;
  private final StructType columns;
  private final WriteSettings settings;
  private final TaskEmbedding embedding;
  private final List<RowBatch> batches = new ArrayList<>();
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private @Nullable BatchWriter writer;
  private RowBatch current;
  private long rows;
  private long bytes;
  private final IdSample ids;

  private record Sent(RowBatch batch, CompletableFuture<WriteResult> outcome) {}

  RecordWriter(
      RemoteCollection collection,
      Supplier<BatchWriter> opener,
      WriteSettings settings,
      StructType columns,
      int tasks) {
    this.ids = new IdSample(tasks);
    this.collection = collection;
    this.opener = opener;
    this.settings = settings;
    this.embedding = new TaskEmbedding(settings.sources(), collection);
    this.columns = columns;
    this.current = newBatch();
  }

  @Override
  public void write(InternalRow row) {
    long before = current.bytes();
    ids.add(current.add(row));
    bytes += current.bytes() - before;
    rows++;
    if (current.isFull()) {
      send();
      current = nextBatch();
    }
  }

  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return WriteMetrics.values(bytes);
  }

  @Override
  public WriterCommitMessage commit() {
    if (current.rows() > 0) {
      send();
    }
    if (writer != null) {
      writer.close();
    }
    return new DirectWrite.RecordsWritten(rows, ids.finish());
  }

  @Override
  public void abort() {
    if (writer != null) {
      writer.abort();
    }
  }

  @Override
  public void close() {
    // Ends the stream if neither commit nor abort did.
    abort();
    batches.forEach(RowBatch::close);
    batches.clear();
  }

  private void send() {
    VectorSchemaRoot batch = current.finish();
    embedding.fill(batch);
    sent.add(new Sent(current, open().append(batch)));
  }

  private BatchWriter open() {
    BatchWriter open = writer;
    if (open == null) {
      open = opener.get();
      writer = open;
    }
    return open;
  }

  private RowBatch nextBatch() {
    if (batches.size() <= settings.inFlight()) {
      return newBatch();
    }
    Sent oldest = sent.remove();
    WriteResult unused = open().await(oldest.outcome());
    oldest.batch().clear();
    return oldest.batch();
  }

  private RowBatch newBatch() {
    RowBatch batch =
        RowBatch.create(collection.schema(), columns, settings.batchRows(), collection.allocator());
    batches.add(batch);
    return batch;
  }
}
