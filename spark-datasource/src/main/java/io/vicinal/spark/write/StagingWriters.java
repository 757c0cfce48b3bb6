package io.vicinal.spark.write;

import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.types.StructType;

/**
 * Opens the writers of an {@link AtomicWrite} on executors.
 *
 * @param connection the node
 * @param collection what is written to
 * @param settings how
 * @param columns the columns of the rows that come
 * @param tasks how many the job has
 * @param progress of its segments
 */
record StagingWriters(
    ConnectionSettings connection,
    String collection,
    WriteSettings settings,
    StructType columns,
    int tasks,
    BuildProgress progress)
    implements DeltaWriterFactory, StreamingDataWriterFactory {
  private static final long serialVersionUID = 1L;

  @Override
  public DeltaWriter<InternalRow> createWriter(int partition, long task) {
    return new StagingWriter(
        Connections.to(connection).collection(collection), settings, columns, tasks, progress);
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
    return createWriter(partition, task);
  }
}
