package io.vicinal.flink;

import io.vicinal.api.StagedPart;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.transaction.StagedBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A writer whose batches are staged, and handed on at each checkpoint. For the task's thread. */
final class StagingWriter<IN> extends WatchedWriter<IN>
    implements CommittingSinkWriter<IN, StagedBatch> {
  private static final Logger LOG = LoggerFactory.getLogger(StagingWriter.class);
  private static final Patience WHILE_CLOSING = new Patience(Duration.ZERO, Duration.ofSeconds(5));

  private final MutationWriter<IN> writer;
  private final Target target;

  StagingWriter(
      MutationWriter<IN> writer, CollectionWatch watch, TaskInfo task, SinkOptions options) {
    super(writer, watch, task, options);
    this.writer = writer;
    this.target = options.target();
  }

  @Override
  public Collection<StagedBatch> prepareCommit() {
    return writer.takeStaged();
  }

  @Override
  public void close() throws IOException {
    try {
      super.close();
    } finally {
      discard(writer.takeStaged().stream().map(StagedBatch::part).toList());
    }
  }

  /** No checkpoint has these. A job that fails again and again would fill the node with them. */
  private void discard(List<StagedPart> parts) {
    if (parts.isEmpty()) {
      return;
    }
    try (RetryingClient calls = new RetryingClient(target, WHILE_CLOSING)) {
      calls.run(collection -> collection.staging().discard(parts));
    } catch (VicinalException e) {
      LOG.warn("{} staged batches stay until they expire: {}", parts.size(), e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.warn("{} staged batches stay until they expire: interrupted", parts.size());
    }
  }
}
