package io.vicinal.spark.write.row;

import io.vicinal.api.StagedName;
import io.vicinal.spark.write.row.InvalidRowWriter.Sifted;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link OnError} to a write of any kind: the write sees only its own messages, and dead
 * letters are committed and aborted with it.
 *
 * @param collection the name of what is written to
 * @param columns the columns of the rows that come
 * @param letters where refused rows go, if they are kept
 */
public record InvalidRowHandler(
    String collection, StructType columns, OnError onError, @Nullable DeadLetterFolder letters)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(InvalidRowHandler.class);

  /** On the driver, whose session says how file systems are reached. */
  public static InvalidRowHandler create(String collection, StructType columns, OnError onError) {
    DeadLetterFolder letters =
        onError instanceof OnError.Keep keep
            ? DeadLetterFolder.create(
                keep.path(), SparkSession.active().sessionState().newHadoopConf())
            : null;
    String shown = StagedName.parse(collection).map(StagedName::collection).orElse(collection);
    return new InvalidRowHandler(shown, columns, onError, letters);
  }

  /** Around a job, whose id no other has. */
  public DeltaBatchWrite aroundJob(BatchWrite job, String queryId) {
    return new Job(this, job, queryId);
  }

  /** Around a stream, whose id is the same after each restart. */
  public StreamingWrite aroundStream(StreamingWrite stream, String queryId) {
    return new Epochs(this, stream, queryId);
  }

  private InvalidRowWriter sift(DataWriter<InternalRow> writer, String write) {
    return new InvalidRowWriter(writer, this, write);
  }

  private void commit(
      String write, WriterCommitMessage[] messages, Consumer<WriterCommitMessage[]> commit) {
    if (letters == null) {
      commit.accept(written(messages));
    } else {
      letters.commit(write, files(messages), () -> commit.accept(written(messages)));
    }
    long refused = refused(messages);
    if (refused > 0) {
      logger.warn("write {} to {} has left out {} rows", write, collection, refused);
    }
  }

  /** How many rows the tasks have left out. */
  public static long refused(WriterCommitMessage[] messages) {
    return Arrays.stream(messages).mapToLong(task -> ((Sifted) task).refused()).sum();
  }

  private void abort(
      String write, WriterCommitMessage[] messages, Consumer<WriterCommitMessage[]> abort) {
    try {
      abort.accept(written(messages));
    } finally {
      if (letters != null) {
        letters.discard(write);
      }
    }
  }

  /** Of tasks that did not succeed there is no message. */
  private static WriterCommitMessage[] written(WriterCommitMessage[] messages) {
    return Arrays.stream(messages)
        .filter(Objects::nonNull)
        .map(task -> ((Sifted) task).written())
        .toArray(WriterCommitMessage[]::new);
  }

  private static Map<Integer, String> files(WriterCommitMessage[] messages) {
    Map<Integer, String> files = new TreeMap<>();
    for (int partition = 0; partition < messages.length; partition++) {
      String file = ((Sifted) messages[partition]).letters();
      if (file != null) {
        files.put(partition, file);
      }
    }
    return files;
  }

  private record Job(InvalidRowHandler invalidRows, BatchWrite job, String queryId)
      implements DeltaBatchWrite {
    @Override
    public DeltaWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      return sifting(invalidRows, job.createBatchWriterFactory(info), queryId);
    }

    /** Static, since it travels to executors and the job does not. */
    private static DeltaWriterFactory sifting(
        InvalidRowHandler invalidRows, DataWriterFactory writers, String id) {
      return (partition, task) -> invalidRows.sift(writers.createWriter(partition, task), id);
    }

    @Override
    public boolean useCommitCoordinator() {
      return job.useCommitCoordinator();
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      invalidRows.commit(queryId, messages, job::commit);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      invalidRows.abort(queryId, messages, job::abort);
    }

    @Override
    public String toString() {
      return job.toString();
    }
  }

  private record Epochs(InvalidRowHandler invalidRows, StreamingWrite stream, String queryId)
      implements StreamingWrite {
    @Override
    public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
      return sifting(invalidRows, stream.createStreamingWriterFactory(info), queryId);
    }

    private static StreamingDataWriterFactory sifting(
        InvalidRowHandler invalidRows, StreamingDataWriterFactory writers, String id) {
      return (partition, task, epoch) ->
          invalidRows.sift(writers.createWriter(partition, task, epoch), write(id, epoch));
    }

    private static String write(String queryId, long epoch) {
      return queryId + "-" + epoch;
    }

    @Override
    public boolean useCommitCoordinator() {
      return stream.useCommitCoordinator();
    }

    @Override
    public void commit(long epoch, WriterCommitMessage[] messages) {
      invalidRows.commit(write(queryId, epoch), messages, written -> stream.commit(epoch, written));
    }

    @Override
    public void abort(long epoch, WriterCommitMessage[] messages) {
      invalidRows.abort(write(queryId, epoch), messages, written -> stream.abort(epoch, written));
    }

    @Override
    public String toString() {
      return stream.toString();
    }
  }
}
