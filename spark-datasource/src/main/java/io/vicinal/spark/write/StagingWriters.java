package io.vicinal.spark.write;

import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.write.metrics.BuildProgress;
import java.util.Iterator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.types.StructType;

/**
 * Opens the writers of a {@link Transaction} on executors.
 *
 * @param parts where they stage
 * @param settings how
 * @param columns the columns of the rows that come
 * @param tasks how many the job has
 * @param progress of its segments
 * @param replacesDocuments see {@link Replacement.Documents}
 */
public record StagingWriters(
    JobParts parts,
    WriteSettings settings,
    StructType columns,
    int tasks,
    BuildProgress progress,
    boolean replacesDocuments)
    implements DeltaWriterFactory, StreamingDataWriterFactory {
  private static final long serialVersionUID = 1L;

  @Override
  public DeltaWriter<InternalRow> createWriter(int partition, long task) {
    return open();
  }

  @Override
  public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
    return open();
  }

  /** A task that stages the deletion of some ids. */
  TaskParts delete(Iterator<InternalRow> ids) {
    try (StagingWriter writer = open()) {
      ids.forEachRemaining(id -> writer.delete(InternalRow.empty(), id));
      return writer.stageRest();
    }
  }

  private StagingWriter open() {
    RemoteCollection collection = settings.sources().naming(parts.collection().openToWrite());
    return new StagingWriter(
        collection,
        parts.staging(collection),
        settings,
        columns,
        tasks,
        progress,
        replacesDocuments);
  }
}
