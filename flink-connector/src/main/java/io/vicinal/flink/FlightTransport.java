package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.connection.Link;
import io.vicinal.protocol.WriterName;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Channels over Arrow Flight, each with a connection of its own. */
final class FlightTransport implements Transport {
  private final SinkOptions options;
  private final WriterName writer;
  private final BufferAllocator allocator;

  /**
   * A way to the sink's collection.
   *
   * @param writer a name, so that a channel takes the place of the one before: what that one left
   *     on its way cannot overtake what is sent again
   */
  FlightTransport(SinkOptions options, WriterName writer, BufferAllocator allocator) {
    this.options = options;
    this.writer = writer;
    this.allocator = allocator;
  }

  @Override
  public Channel connect() {
    ConnectionOptions connection =
        options
            .target()
            .connection(options.patience().requestTimeout(), options.batching().maxInFlight());
    Link link = Link.open(options.target(), () -> RemoteDatabase.connect(connection, allocator));
    try {
      RemoteCollection collection = link.collection();
      return ConnectorClassLoader.call(
          () -> new FlightChannel(link, collection.schema(), collection.openWriter(writer)));
    } catch (RuntimeException | Error e) {
      link.close();
      throw e;
    }
  }

  private record FlightChannel(Link link, CollectionSchema schema, BatchWriter writer)
      implements Channel {
    @Override
    public CompletableFuture<?> append(VectorSchemaRoot batch) {
      return writer.append(batch);
    }

    @Override
    public void abort() {
      ConnectorClassLoader.run(writer::abort);
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
