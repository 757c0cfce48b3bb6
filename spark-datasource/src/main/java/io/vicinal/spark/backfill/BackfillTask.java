package io.vicinal.spark.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.api.internal.backfill.VectorFiller;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.Retries;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.functions.FolderModel;
import io.vicinal.spark.neighbors.FlatIterator;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskCompletionListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;

/**
 * Reads and fills records on an executor. The shuffle between the two brings equal texts together.
 *
 * @param runner the name under which the call has claimed the field
 * @param nanosPerRecord the least time that a task spends on each record
 */
record BackfillTask(
    PinnedCollection pinned, String field, String runner, FolderModel model, long nanosPerRecord)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(BackfillTask.class);
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(10);
  private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

  /** The text and the id of each record. */
  Iterator<Tuple2<String, String>> read(ScanEndpoint endpoint) {
    RemoteCollection collection = pinned.openToWrite();
    String column = new BackfillProperties(field).source(collection.schema()).column();
    RecordBatches layout = RecordBatches.of(collection.schema(), Projection.of(column));
    BatchStream batches = collection.openScan(endpoint);
    TaskCompletionListener release = task -> batches.close();
    TaskContext.get().addTaskCompletionListener(release);
    return new FlatIterator<>(
        Stream.iterate(batches, BatchStream::loadNext, same -> same).iterator(),
        loaded ->
            IntStream.range(0, loaded.root().getRowCount())
                .mapToObj(row -> layout.read(loaded.root(), row))
                .map(each ->
                    new Tuple2<>(
                        String.valueOf(each.attributes().get(column)), each.id().toString()))
                .filter(each -> !each._1().isBlank())
                .toList()
                .iterator());
  }

  /** Returns the number of records that this attempt has filled. */
  long fill(Iterator<Tuple2<String, Iterable<String>>> idsByText) {
    Calls calls = new Calls(this);
    CollectionSchema schema = calls.collection.schema();
    // An executor may have another model in that folder than the driver has.
    model.model().check(schema, field);
    new VectorFiller(schema.vectorField(field), calls.source.column(), model.batchSize(), calls)
        .fill(
            new FlatIterator<>(
                idsByText,
                text -> {
                  List<RecordId> ids = new ArrayList<>();
                  text._2().forEach(id -> ids.add(FillRequest.parseId(schema, id)));
                  return List.of(ids).iterator();
                }));
    return calls.filled;
  }

  private static final class Calls implements VectorFiller.Calls {
    private final BackfillTask task;
    private final RemoteCollection collection;
    private final BackfillProperties properties;
    private final EmbeddingSource source;
    private long nextStep = System.nanoTime();
    private long filled;

    Calls(BackfillTask task) {
      this.task = task;
      this.collection = task.pinned().openToWrite();
      this.properties = new BackfillProperties(task.field());
      this.source = properties.source(collection.schema());
    }

    @Override
    public void beforeStep() {
      for (long left; (left = nextStep - System.nanoTime()) > 0; ) {
        TaskContext.get().killTaskIfInterrupted();
        LockSupport.parkNanos(Math.min(left, POLL_NANOS));
      }
      nextStep = System.nanoTime();
      properties.requireRunner(retried(collection::currentSchema), task.runner());
    }

    @Override
    public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
      return retried(() -> collection.get(ids, projection));
    }

    @Override
    public TextVectors embed(List<String> texts) {
      return retried(() -> task.model().embedDocuments(texts));
    }

    @Override
    public void write(List<VectorFill> fills) {
      filled += retried(() -> collection.fillVectors(FillRequest.of(source, fills))).upserted();
      nextStep += fills.size() * task.nanosPerRecord();
    }

    /** The node's final check names the records. */
    @Override
    public void refused(String text, String reason) {
      logger.warn("a text gets no vector in '{}': {}", task.field(), reason);
    }

    private static <T> T retried(Supplier<T> call) {
      try {
        return new Retries(RETRY_TIMEOUT, System::nanoTime).run(call);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "a task of a backfill was interrupted", e);
      }
    }
  }
}
