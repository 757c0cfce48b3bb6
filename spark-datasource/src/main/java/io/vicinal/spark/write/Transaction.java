package io.vicinal.spark.write;

import io.vicinal.api.CommitMode;
import io.vicinal.api.StagedPart;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.write.metrics.BuildProgress;
import io.vicinal.spark.write.metrics.ReplacedRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;

/**
 * A job, or an epoch of a stream: tasks stage their rows, and the driver commits what the
 * successful attempt of each has staged. Until then nobody sees any of it.
 */
record Transaction(AtomicWrite write, JobParts parts) implements BatchWrite, StreamingWrite {
  @Override
  public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
    return writers(info.numPartitions());
  }

  @Override
  public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
    return writers(info.numPartitions());
  }

  private StagingWriters writers(int tasks) {
    JobParts evolved = new JobParts(write.collection().pinned(), parts.owner());
    return new StagingWriters(
        evolved,
        write.settings(),
        write.columns(),
        tasks,
        BuildProgress.begin(),
        write.replacement() instanceof Replacement.Documents);
  }

  /** One attempt of a task is let finish; the others are aborted, and discard their parts. */
  @Override
  public boolean useCommitCoordinator() {
    return true;
  }

  @Override
  public void commit(WriterCommitMessage[] messages) {
    commit(messages, write.isDelete() ? Commit::ofDelete : Commit::ofJob);
  }

  @Override
  public void commit(long epoch, WriterCommitMessage[] messages) {
    commit(messages, commit -> write.checkpoint().commit(commit, epoch));
  }

  private void commit(WriterCommitMessage[] messages, Consumer<Commit> publication) {
    long replacedRows = ReplacedRows.count(write.collection().name(), messages);
    List<TaskParts> tasks = new ArrayList<>();
    Arrays.stream(messages).map(TaskParts.class::cast).forEach(tasks::add);
    if (write.replacement() instanceof Replacement.Matching matching) {
      tasks.addAll(stageDeletions(matching.ids()));
    }
    List<StagedPart> staged = TaskParts.inOrder(tasks);
    boolean replaces =
        write.replacement() instanceof Replacement.All all
            && (all.evenWithoutRows() || !staged.isEmpty());
    Commit commit =
        new Commit(parts.open(), staged, replaces ? CommitMode.REPLACE : CommitMode.APPEND);
    publication.accept(commit);
    if (!commit.changesNothing()) {
      CachedReads.refresh(write.collection().connection(), write.collection().name());
    }
    write.replacedRows().set(replacedRows);
    if (tasks.stream().anyMatch(TaskParts::wasRetried)) {
      parts.discard();
    }
  }

  private List<TaskParts> stageDeletions(Dataset<Row> ids) {
    JavaRDD<InternalRow> rows = ids.queryExecution().toRdd().toJavaRDD();
    StagingWriters writers = writers(rows.getNumPartitions());
    return rows.mapPartitions(some -> List.of(writers.delete(some)).iterator()).collect();
  }

  @Override
  public void abort(WriterCommitMessage[] messages) {
    parts.abort();
  }

  @Override
  public void abort(long epoch, WriterCommitMessage[] messages) {
    parts.abort();
  }

  @Override
  public String toString() {
    return write.description();
  }
}
