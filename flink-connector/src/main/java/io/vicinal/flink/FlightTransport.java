package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.NamedWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.protocol.WriterName;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Channels over Arrow Flight, each with a connection of its own. */
final class FlightTransport implements Transport {
  /** After such a pause a channel asks for the UUID itself; a busy one leaves that to the watch. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final SinkOptions options;
  private final CollectionWatch watch;
  private final NamedWriter writer;
  private final BufferAllocator allocator;
  private volatile @Nullable FlightChannel previous;

  /**
   * A way to the sink's collection.
   *
   * @param writer a name, so that a channel takes the place of the one before: what that one left
   *     on its way cannot overtake what is sent again. Only the first channel to a collection takes
   *     the name from other transports
   */
  FlightTransport(
      SinkOptions options, WriterName writer, CollectionWatch watch, BufferAllocator allocator) {
    this.watch = watch;
    this.options = options;
    this.writer = new NamedWriter(writer);
    this.allocator = allocator;
  }

  @Override
  public Channel connect() {
    return options.connect(
        allocator, (current, client) -> previous = new FlightChannel(current, client, previous));
  }

  /** A function that embeds checks its field's model only when the job starts. */
  private void requireSameModels(CollectionSchema former, CollectionSchema present) {
    for (VectorField field : present.vectorFields()) {
      Optional<String> model = EmbeddingModel.nameIn(present, field.name());
      if (model.isPresent() && !model.equals(EmbeddingModel.nameIn(former, field.name()))) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            Printable.of(
                ("Cannot write: %s was replaced by one whose vector field '%s' has model '%s',"
                        + " which this job may not use. Start the job again with that model")
                    .formatted(options.target(), field.name(), model.get())));
      }
    }
  }

  private final class FlightChannel implements Channel {
    private final RetryingClient client;
    private final RemoteCollection collection;
    private final Optional<UUID> uuid;
    private volatile BatchWriter stream;
    private long appendedNanos = System.nanoTime();

    FlightChannel(RemoteCollection current, RetryingClient client, @Nullable FlightChannel former) {
      this.client = client;
      this.uuid = watch.check(current);
      this.collection = watch.inWriterSchema(current);
      if (former != null && former.uuid.isPresent() && !former.uuid.equals(uuid)) {
        requireSameModels(former.collection.schema(), collection.schema());
      }
      this.stream = writer.open(collection);
    }

    @Override
    public CollectionSchema schema() {
      return collection.schema();
    }

    @Override
    public CompletableFuture<?> append(MutationBatch batch) {
      requireSameCollection();
      Schema columns = batch.root().getSchema();
      if (!columns.equals(stream.schema())) {
        // A stream has one set of columns. Patches need more, and batches lack the attributes that
        // were added since the sink began. This waits for the former stream's answers.
        stream = stream.continueWith(columns);
      }
      return stream.append(batch.root());
    }

    /** A stream stays on its collection, so only a new channel follows the name. */
    private void requireSameCollection() {
      if (uuid.isEmpty()) {
        return;
      }
      boolean paused = System.nanoTime() - appendedNanos > PAUSE_NANOS;
      Optional<UUID> now = paused ? watch.check(collection) : watch.uuid();
      appendedNanos = System.nanoTime();
      if (!now.equals(uuid)) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "Cannot use the open stream: " + options.target() + " was replaced");
      }
    }

    @Override
    public void abort() {
      ConnectorClassLoader.run(stream::abort);
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
