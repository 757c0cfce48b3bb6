package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.ArrowMemory;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.flink.compat.WriterSink;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.RenameWatch;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.documents.ChunkStore;
import io.vicinal.flink.documents.DocumentBuffer;
import io.vicinal.flink.documents.DocumentOptions;
import io.vicinal.flink.documents.SourceEmbedder;
import io.vicinal.flink.functions.RetractionCheck;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreWriteTopology;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stream to a collection: upserts, patches, merges, deletes and replacements of documents.
 *
 * <p><b>At least once</b>, the default. A checkpoint completes only when the node has acknowledged,
 * and hence made durable, every record before it. After a failure the job writes records again from
 * the last checkpoint. The collection ends as if each had been written once; in between, readers
 * may see older values of the keys that are written again.
 *
 * <p><b>Exactly once.</b> Records are staged on the node, where nobody sees them, and those of a
 * checkpoint are committed together when it has completed. No change is applied twice, and no key
 * goes back.
 *
 * <p><b>Order.</b> The records of one subtask are applied in the order in which they came, through
 * every retry. Where changes of one key must keep their order, give the sink a stream partitioned
 * by that key ({@code keyBy}), or the same partitioning as the source.
 *
 * <p><b>Documents.</b> If the collection has a {@link io.vicinal.api.Chunking}, changes are those
 * of {@linkplain MutationConverter#writesDocuments whole documents}. The sink chunks them, embeds
 * the chunks that the collection lacks, and replaces each document in one step.
 *
 * <p><b>Errors.</b> While the node is away, overloaded, or leaves the outcome of a write unknown,
 * the sink keeps its batches and tries again with growing pauses, up to the retry timeout; the
 * stream waits meanwhile. Elements that can never be written go to the {@link
 * InvalidRecordHandler}. All other errors fail the job.
 *
 * <p><b>State.</b> Checkpoints keep the UUID of the collection, so that the sink notices when it is
 * {@linkplain OnReplacedCollection replaced}, and the schema in which it writes, so that it goes on
 * after columns were dropped, renamed or widened. Give the sink a {@code uid}.
 *
 * @param <IN> the elements of the stream
 */
public sealed class VicinalSink<IN>
    implements Sink<IN>,
        WriterSink<IN>,
        SupportsWriterState<IN, KnownCollection>,
        SupportsPreWriteTopology<IN>
    permits ExactlyOnceSink {
  private static final long serialVersionUID = 1L;

  private final SinkOptions options;
  private final DocumentOptions documents;
  private final Resumption resumption;
  private final MutationConverter<IN> converter;
  private final InvalidRecordHandler<IN> invalidRecords;
  private transient @Nullable Consumer<Transformation<?>> inputCheck;

  VicinalSink(
      SinkOptions options,
      DocumentOptions documents,
      Resumption resumption,
      MutationConverter<IN> converter,
      InvalidRecordHandler<IN> invalidRecords) {
    this.options = options;
    this.documents = documents;
    this.resumption = resumption;
    this.converter = converter;
    this.invalidRecords = invalidRecords;
  }

  /** A builder with the defaults. */
  public static <IN> VicinalSinkBuilder<IN> builder() {
    FlinkRelease.running().requireMatchingJar();
    return new VicinalSinkBuilder<>();
  }

  final SinkOptions options() {
    return options;
  }

  /** Where it writes. */
  final Target target() {
    return options.target();
  }

  /** Internal: shows the table connector the operators before this sink, which Flink does not. */
  public final void checkInputWith(Consumer<Transformation<?>> check) {
    inputCheck = check;
  }

  /** Called by Flink before the job starts. Checks the stream, and adds no operator. */
  @Override
  public DataStream<IN> addPreWriteTopology(DataStream<IN> input) {
    if (inputCheck != null) {
      inputCheck.accept(input.getTransformation());
      // The planner has added the sinks of all statements to this environment.
      RetractionCheck.ofSinks(input.getExecutionEnvironment().getTransformations());
    }
    return input;
  }

  @Override
  public SinkWriter<IN> createWriter(WriterInitContext context) throws IOException {
    return restoreWriter(context, List.of());
  }

  @Override
  public StatefulSinkWriter<IN, KnownCollection> restoreWriter(
      WriterInitContext context, Collection<KnownCollection> state) throws IOException {
    boolean restarted = context.getTaskInfo().getAttemptNumber() > 0;
    Optional<RenameWatch> renames =
        Optional.of(new RenameWatch(target())).filter(converter::useAliases);
    CollectionWatch watch = resumption.watch(target(), state, restarted, renames);
    WatchedWriter<IN> writer = writer(context, watch);
    watch.start(options.patience(), context.getMailboxExecutor());
    return writer;
  }

  @Override
  public SimpleVersionedSerializer<KnownCollection> getWriterStateSerializer() {
    return KnownCollection.FORMAT;
  }

  WatchedWriter<IN> writer(WriterInitContext context, CollectionWatch watch) throws IOException {
    TaskServices task = TaskServices.of(context);
    return new WatchedWriter<>(
        open(
            task,
            watch,
            allocator -> new FlightTransport(options, task.writer(), watch, allocator)),
        watch,
        context.getTaskInfo(),
        options);
  }

  final MutationWriter<IN> open(
      TaskServices task, CollectionWatch watch, Function<BufferAllocator, Transport> transport)
      throws IOException {
    RootAllocator allocator = ConnectorClassLoader.call(ArrowMemory::newRoot);
    SourceEmbedder sources = new SourceEmbedder(documents, schema -> store(schema, watch));
    watch.nameModelsWith(sources::naming);
    WriterParts<IN> parts =
        new WriterParts<>(
            options,
            converter,
            invalidRecords,
            schema -> buffer(schema, watch),
            sources,
            allocator);
    try {
      return MutationWriter.open(parts, task, transport.apply(allocator));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while connecting to " + options.target(), e);
    }
  }

  private DocumentBuffer buffer(CollectionSchema schema, CollectionWatch watch) {
    return new DocumentBuffer(documents, schema, () -> store(schema, watch));
  }

  private ChunkStore store(CollectionSchema schema, CollectionWatch watch) {
    return new ChunkStore(target(), options.patience(), schema, watch.writerColumns());
  }
}
