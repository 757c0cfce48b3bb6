package io.vicinal.flink;

import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.RetryingClient;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;

/** Adds a {@link CollectionWatch} to a writer, and keeps its state. For the task's thread. */
sealed class WatchedWriter<IN> implements StatefulSinkWriter<IN, KnownCollection>
    permits StagingWriter {
  private final MutationWriter<IN> writer;
  private final CollectionWatch watch;
  private final RetryingClient calls;

  /** Flink deals entries out to the subtasks of a rescaled job, and each of them needs one. */
  private final int copies;

  WatchedWriter(
      MutationWriter<IN> writer, CollectionWatch watch, TaskInfo task, SinkOptions options) {
    this.writer = writer;
    this.watch = watch;
    this.calls = new RetryingClient(options.target().existing(), options.patience());
    this.copies =
        (task.getMaxNumberOfParallelSubtasks() - 1) / task.getNumberOfParallelSubtasks() + 1;
  }

  @Override
  public void write(IN element, Context context) throws IOException, InterruptedException {
    writer.write(element, context);
  }

  @Override
  public void flush(boolean endOfInput) throws IOException, InterruptedException {
    writer.flush(endOfInput);
    watch.requireNoLostFields(calls);
  }

  @Override
  public List<KnownCollection> snapshotState(long checkpoint) {
    return watch.state().stream()
        .flatMap(entry -> Collections.nCopies(copies, entry).stream())
        .toList();
  }

  @Override
  public void close() throws IOException {
    try (watch;
        calls) {
      writer.close();
    }
  }
}
