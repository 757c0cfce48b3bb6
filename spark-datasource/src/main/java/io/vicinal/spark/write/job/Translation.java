package io.vicinal.spark.write.job;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.write.row.InvalidRowHandler;
import io.vicinal.spark.write.row.InvalidRowWriter;
import io.vicinal.spark.write.row.OnError;
import java.io.IOException;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

/**
 * Turns the rows of a job into the upserts and deletes of another write.
 *
 * @param columns of the rows that tasks upsert
 * @param beforeCommit takes the number of rows that were left out; if it throws, the job aborts
 */
public record Translation(
    StructType columns, NumberedJob.Tasks tasks, CommitMode mode, LongConsumer beforeCommit) {
  /**
   * Runs the job.
   *
   * @param write whose writers take deletes, too
   * @param name of what is written to, for dead letters
   */
  void execute(
      Dataset<Row> rows, BatchWrite write, String name, CollectionSpec spec, OnError onError) {
    BatchWrite sifted =
        InvalidRowHandler.create(name, columns, onError)
            .aroundJob(write, UUID.randomUUID().toString());
    SegmentJob.execute(rows, new Translated(this, SerialSpec.of(spec), sifted));
  }

  private record Translated(Translation job, SerialSpec spec, BatchWrite sifted)
      implements BatchWrite {
    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      return new Writers(
          sifted.createBatchWriterFactory(info), spec, job.columns(), job.tasks(), job.mode());
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      job.beforeCommit().accept(InvalidRowHandler.refused(messages));
      sifted.commit(messages);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      sifted.abort(messages);
    }

    @Override
    public String toString() {
      return sifted.toString();
    }
  }

  private record Writers(
      DataWriterFactory sifting,
      SerialSpec spec,
      StructType columns,
      NumberedJob.Tasks tasks,
      CommitMode mode)
      implements DataWriterFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      CollectionSchema schema = spec.read().schema();
      InvalidRowWriter writer = (InvalidRowWriter) sifting.createWriter(partition, task);
      return new TaskWriter(
          tasks.open(new NumberedJob.Output(writer, schema, columns, mode)), writer);
    }
  }

  private record TaskWriter(NumberedJob.Task task, InvalidRowWriter writer)
      implements DataWriter<InternalRow> {
    @Override
    public void write(InternalRow row) throws IOException {
      task.accept(row);
    }

    @Override
    public WriterCommitMessage commit() throws IOException {
      task.finish();
      return writer.commit();
    }

    @Override
    public void abort() throws IOException {
      writer.abort();
    }

    @Override
    public void close() throws IOException {
      writer.close();
    }
  }
}
