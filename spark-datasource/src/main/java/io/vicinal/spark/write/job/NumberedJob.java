package io.vicinal.spark.write.job;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.write.JobParts;
import io.vicinal.spark.write.ShuffleKeyFunction;
import io.vicinal.spark.write.StagingWriters;
import io.vicinal.spark.write.TaskParts;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.metrics.BuildProgress;
import io.vicinal.spark.write.row.InvalidRowWriter;
import io.vicinal.spark.write.row.RefusedRowException;
import io.vicinal.spark.write.row.RowCheck;
import java.io.IOException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * A job of upserts and deletes that commits under the caller's writer id and transaction number.
 *
 * @param columns of the rows that tasks upsert
 */
public record NumberedJob(
    CollectionHandle collection, WriteSettings settings, StructType columns, WriterClaim claim) {
  /** Each job discards before it stages, so only tasks that outlive their job leave older parts. */
  private static final int EPOCHS_WITH_ORPHANS = 3;

  /** Turns the rows of one partition into changes. */
  public interface Task {
    /** Takes a row, which Spark may reuse afterwards. */
    void accept(InternalRow row) throws IOException;

    /** Writes what it has held back. */
    void finish() throws IOException;
  }

  /** Opens tasks on executors. */
  public interface Tasks extends Serializable {
    Task open(Output output);
  }

  /** Where a task writes. */
  public static final class Output {
    private final InvalidRowWriter writer;
    private final CollectionSchema schema;
    private final RowCheck check;
    private final CommitMode mode;

    Output(InvalidRowWriter writer, CollectionSchema schema, StructType columns, CommitMode mode) {
      this.writer = writer;
      this.schema = schema;
      this.check = new RowCheck(schema, columns);
      this.mode = mode;
    }

    /** That of the records. */
    public CollectionSchema schema() {
      return schema;
    }

    /** The id of a row, unless its key is invalid. */
    public Optional<RecordId> idOf(InternalRow row) {
      return check.findId(row);
    }

    /** Writes a row. If {@code OnError} leaves it out, the outdated record of its id is deleted. */
    public void upsert(InternalRow row) throws IOException {
      long refused = writer.refused();
      writer.insert(row);
      if (writer.refused() > refused) {
        deleteOutdated(row);
      }
    }

    /** Does what {@link #upsert} does with an invalid row. */
    public void leaveOut(InternalRow row, RefusedRowException refusal) throws IOException {
      refuse(row, refusal);
      deleteOutdated(row);
    }

    private void deleteOutdated(InternalRow row) throws IOException {
      if (mode == CommitMode.APPEND && idOf(row).isPresent()) {
        delete(check.id(row));
      }
    }

    /** Fails the job for a row or leaves it out, as {@code OnError} says. */
    public void refuse(InternalRow row, RefusedRowException refusal) {
      writer.refuse(row, refusal);
    }

    public void delete(RecordId id) throws IOException {
      Object value =
          id instanceof RecordId.Text text
              ? UTF8String.fromString(text.value())
              : ((RecordId.Int64) id).value();
      writer.delete(InternalRow.empty(), new GenericInternalRow(new Object[] {value}));
    }
  }

  /** Fences the earlier jobs of a writer, and discards their parts. */
  public static NumberedJob claim(
      CollectionHandle collection, WriteSettings settings, StructType columns, String writer) {
    WriterClaim claim = collection.open().staging().claim(writer);
    NumberedJob job = new NumberedJob(collection, settings, columns, claim);
    LongStream.range(Math.max(1, claim.epoch() - EPOCHS_WITH_ORPHANS), claim.epoch())
        .forEach(epoch -> job.parts(epoch).discard());
    return job;
  }

  /** The same job for its collection after an alteration. */
  public NumberedJob in(CollectionHandle altered) {
    return new NumberedJob(altered, settings, columns, claim);
  }

  private JobParts parts(long epoch) {
    return new JobParts(collection.pinned(), claim.writer() + "-" + epoch);
  }

  /** The rows of a bulk load, shuffled by shard if the settings ask for that. */
  public Dataset<Row> distribute(Dataset<Row> rows) {
    if (!settings.bulk().isShuffled()) {
      return rows;
    }
    int tasks = settings.bulk().tasksFor(collection.spec().shards(), rows);
    CollectionSchema schema = collection.schema();
    List<String> key = schema.partitionKey().map(List::of).orElse(schema.key().names());
    return rows.repartition(tasks, ShuffleKeyFunction.column(rows, key, tasks));
  }

  /**
   * Runs the job, and commits also if nothing has changed.
   *
   * @param properties of the commit
   * @param beforeCommit takes the number of rows that were left out; if it throws, the job aborts
   */
  public WriteResult run(
      Dataset<Row> rows,
      Tasks tasks,
      long number,
      Map<String, String> properties,
      CommitMode mode,
      LongConsumer beforeCommit) {
    collection.warnOfOmitted(collection.sparseFieldsBeyond(columns));
    JobParts parts = parts(claim.epoch());
    AtomicReference<WriteResult> result = new AtomicReference<>();
    BatchWrite staging =
        new Staged(
            this,
            parts,
            staged ->
                result.set(parts.open().staging().commit(claim, number, staged, mode, properties)));
    new Translation(columns, tasks, mode, beforeCommit)
        .execute(rows, staging, collection.name(), collection.spec(), settings.onError());
    return Objects.requireNonNull(result.get());
  }

  private record Staged(NumberedJob job, JobParts parts, Consumer<List<StagedPart>> publication)
      implements BatchWrite {
    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      return new StagingWriters(
          parts, job.settings(), job.columns(), info.numPartitions(), BuildProgress.begin(), false);
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      List<TaskParts> tasks = Arrays.stream(messages).map(TaskParts.class::cast).toList();
      publication.accept(TaskParts.inOrder(tasks));
      if (tasks.stream().anyMatch(TaskParts::wasRetried)) {
        parts.discard();
      }
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      parts.abort();
    }

    @Override
    public String toString() {
      return job.collection().toString();
    }
  }
}
