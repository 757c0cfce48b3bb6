package io.vicinal.flink.source;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.jspecify.annotations.Nullable;

/** A source that a test lets convert so many records, or makes fail, in a job of this process. */
record GatedSource(VicinalSource<String> source)
    implements Source<String, VicinalSplit, EnumeratorState> {
  private static final Object GATE = new Object();
  private static long allowed;
  private static boolean failing;
  private static CompletableFuture<@Nullable Void> changed = new CompletableFuture<>();

  /** All readers together stop after so many more rows, or after the update that the last is of. */
  static void allow(long rows) {
    change(() -> allowed = rows);
  }

  static void open() {
    allow(Long.MAX_VALUE);
  }

  /** The next reader that is polled fails. */
  static void failOnce() {
    change(() -> failing = true);
  }

  /** To be called for each row, in the reader's thread. */
  static void count() {
    synchronized (GATE) {
      allowed--;
    }
  }

  private static void change(Runnable change) {
    synchronized (GATE) {
      change.run();
      changed.complete(null);
      changed = new CompletableFuture<>();
    }
  }

  @Override
  public Boundedness getBoundedness() {
    return source.getBoundedness();
  }

  @Override
  public SourceReader<String, VicinalSplit> createReader(SourceReaderContext context) {
    return new Reader((SplitsReader<String>) source.createReader(context));
  }

  @Override
  public SplitEnumerator<VicinalSplit, EnumeratorState> createEnumerator(
      SplitEnumeratorContext<VicinalSplit> context) {
    return source.createEnumerator(context);
  }

  @Override
  public SplitEnumerator<VicinalSplit, EnumeratorState> restoreEnumerator(
      SplitEnumeratorContext<VicinalSplit> context, EnumeratorState state) {
    return source.restoreEnumerator(context, state);
  }

  @Override
  public SimpleVersionedSerializer<VicinalSplit> getSplitSerializer() {
    return source.getSplitSerializer();
  }

  @Override
  public SimpleVersionedSerializer<EnumeratorState> getEnumeratorCheckpointSerializer() {
    return source.getEnumeratorCheckpointSerializer();
  }

  private record Reader(SplitsReader<String> reader) implements SourceReader<String, VicinalSplit> {
    @Override
    public InputStatus pollNext(ReaderOutput<String> output) {
      synchronized (GATE) {
        if (failing) {
          failing = false;
          throw new IllegalStateException("injected");
        }
        return allowed > 0 ? reader.pollNext(output) : InputStatus.NOTHING_AVAILABLE;
      }
    }

    @Override
    public CompletableFuture<@Nullable Void> isAvailable() {
      synchronized (GATE) {
        if (failing) {
          return CompletableFuture.completedFuture(null);
        }
        return allowed > 0 ? changed.acceptEither(reader.isAvailable(), either -> {}) : changed;
      }
    }

    @Override
    public void start() {
      reader.start();
    }

    @Override
    public List<VicinalSplit> snapshotState(long checkpoint) {
      return reader.snapshotState(checkpoint);
    }

    @Override
    public void addSplits(List<VicinalSplit> splits) {
      reader.addSplits(splits);
    }

    @Override
    public void notifyNoMoreSplits() {
      reader.notifyNoMoreSplits();
    }

    @Override
    public void handleSourceEvents(SourceEvent event) {
      reader.handleSourceEvents(event);
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
