package io.vicinal.flink.source;

import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.source.SplitFetch.Change;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.metrics.Counter;
import org.jspecify.annotations.Nullable;

/**
 * Emits the rows of a subtask's splits, one split after the other. For the thread of its task.
 *
 * <p>It tells the enumerator when a split is at the end of its range, and keeps that of a changelog
 * until it hears of the next. The {@link NodeThread} fetches only while this one has nothing to
 * emit, so the two never use a split at once, but to read it.
 */
final class SplitsReader<OUT> implements SourceReader<OUT, VicinalSplit> {
  private final SourceOptions options;
  private final RecordConverter<OUT> converter;
  private final SourceReaderContext context;
  private final Counter recordsIn;
  private final NodeThread node;
  private final Queue<SplitFetch> toRead = new ArrayDeque<>();
  private final Map<Integer, VicinalSplit> resting = new TreeMap<>();
  private Iterator<Change> fetched = Collections.emptyIterator();
  private boolean noMoreSplits;

  /** What the converter was opened with. All rows are read in it. */
  private @Nullable CollectionSchema schema;

  /** While the node is asked: what this thread is to do when it has answered. */
  private @Nullable CompletableFuture<Runnable> answer;

  private CompletableFuture<@Nullable Void> wakeUp = new CompletableFuture<>();

  SplitsReader(SourceOptions options, RecordConverter<OUT> converter, SourceReaderContext context) {
    this.options = options;
    this.converter = converter;
    this.context = context;
    this.recordsIn = context.metricGroup().getIOMetricGroup().getNumRecordsInCounter();
    this.node = new NodeThread("vicinal-source-" + context.getIndexOfSubtask(), options);
  }

  @Override
  public void start() {
    if (options.isChangelog()) {
      open(options.target().collection());
    }
  }

  private void open(String name) {
    answer =
        node.callDatabase(database -> {
          CollectionSchema found = schemaOf(database, name);
          return () -> {
            converter.open(found);
            schema = found;
          };
        });
  }

  private CollectionSchema schemaOf(RemoteDatabase database, String name) {
    try {
      return database.collection(name).schema();
    } catch (VicinalException e) {
      throw e.code() == ErrorCode.UNKNOWN_SNAPSHOT ? Positions.gone(options.target(), e) : e;
    }
  }

  @Override
  public InputStatus pollNext(ReaderOutput<OUT> output) {
    if (answer != null) {
      if (!answer.isDone()) {
        return InputStatus.NOTHING_AVAILABLE;
      }
      Runnable consequence = answer.join();
      answer = null;
      consequence.run();
    } else if (fetched.hasNext()) {
      emit(fetched.next(), output);
    } else if (!toRead.isEmpty()) {
      fetch(toRead.element());
    } else {
      return noMoreSplits ? InputStatus.END_OF_INPUT : InputStatus.NOTHING_AVAILABLE;
    }
    return InputStatus.MORE_AVAILABLE;
  }

  private void emit(Change change, ReaderOutput<OUT> output) {
    VectorRecord before = change.before();
    if (before != null) {
      output.collect(converter.convert(ChangeType.UPDATE_PREIMAGE, before));
      recordsIn.inc();
    }
    output.collect(converter.convert(change.type(), change.record()));
    recordsIn.inc();
    toRead.element().split().emitted().add(change.record().id());
  }

  private void fetch(SplitFetch fetch) {
    if (fetch.split().isResting()) {
      finishRange();
      return;
    }
    CollectionSchema opened = schema;
    if (opened == null) {
      // A snapshot has the names and types that it was made with.
      open(fetch.address(options.target().collection()));
      return;
    }
    answer =
        node.call(collection -> {
          List<Change> changes = fetch.next(collection, opened);
          return changes.isEmpty() ? this::finishRange : () -> fetched = changes.iterator();
        });
  }

  private void finishRange() {
    VicinalSplit split = toRead.remove().split();
    String position = split.range().to();
    if (options.isChangelog()) {
      resting.put(split.part(), split.onTo(position));
    }
    context.sendSourceEventToCoordinator(new SplitEvent.Reached(split.part(), position));
  }

  @Override
  public CompletableFuture<@Nullable Void> isAvailable() {
    if (answer != null) {
      // A failure is thrown by the next poll.
      return answer.handle((consequence, failure) -> null);
    }
    if (wakeUp.isDone() && toRead.isEmpty() && !noMoreSplits) {
      wakeUp = new CompletableFuture<>();
    }
    return wakeUp;
  }

  @Override
  public void addSplits(List<VicinalSplit> splits) {
    splits.forEach(split -> toRead.add(new SplitFetch(options, split)));
    wakeUp.complete(null);
  }

  @Override
  public void handleSourceEvents(SourceEvent event) {
    SplitEvent.GoOn next = (SplitEvent.GoOn) event;
    VicinalSplit split =
        Objects.requireNonNull(resting.remove(next.part()), () -> next + " of no resting split");
    addSplits(List.of(split.onTo(next.position())));
  }

  @Override
  public void notifyNoMoreSplits() {
    noMoreSplits = true;
    wakeUp.complete(null);
  }

  @Override
  public List<VicinalSplit> snapshotState(long checkpoint) {
    return Stream.concat(toRead.stream().map(SplitFetch::split), resting.values().stream())
        .map(VicinalSplit::copy)
        .toList();
  }

  @Override
  public void close() {
    node.close(() -> toRead.forEach(SplitFetch::close));
  }
}
