package io.vicinal.spark.write;

import io.vicinal.spark.connection.PinnedCollection;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.types.StructType;

/**
 * Opens the writers of a {@link DirectWrite} on executors.
 *
 * @param collection what is written to
 * @param settings how
 * @param columns the columns of the rows that come
 * @param tasks how many the job has
 */
record RecordWriters(
    PinnedCollection collection, WriteSettings settings, StructType columns, int tasks)
    implements DataWriterFactory {
  private static final long serialVersionUID = 1L;

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task) {
    return new RecordWriter(collection.openToWrite(), settings, columns, tasks);
  }
}
