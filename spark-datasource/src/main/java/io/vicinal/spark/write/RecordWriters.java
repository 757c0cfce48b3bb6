package io.vicinal.spark.write;

import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.connection.PinnedCollection;
import java.util.UUID;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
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
 * @param job tells the tasks of this job from all others
 */
record RecordWriters(
    PinnedCollection collection, WriteSettings settings, StructType columns, int tasks, UUID job)
    implements DataWriterFactory {
  private static final long serialVersionUID = 1L;

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task) {
    RemoteCollection target = settings.sources().naming(collection.openToWrite());
    return new RecordWriter(target, () -> open(target, partition), settings, columns, tasks);
  }

  /**
   * A retry fences the task's earlier attempts. A speculative attempt must not fail the one beside
   * it, and a task cannot tell which of the two kinds it is.
   */
  private BatchWriter open(RemoteCollection target, int partition) {
    if (SparkEnv.get().conf().getBoolean("spark.speculation", false)) {
      return target.openWriter();
    }
    TaskContext task = TaskContext.get();
    long attempt = ((long) task.stageAttemptNumber() << Integer.SIZE) + task.attemptNumber();
    return target.openTaskWriter(job + "/" + partition, attempt);
  }
}
