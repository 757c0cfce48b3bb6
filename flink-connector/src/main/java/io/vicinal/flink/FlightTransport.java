package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.client.BatchWriter;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.connection.Link;
import io.vicinal.protocol.WriterName;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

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
    return options.connect(allocator, FlightChannel::new);
  }

  private final class FlightChannel implements Channel {
    private final Link link;
    private volatile BatchWriter stream;

    FlightChannel(Link link) {
      this.link = link;
      this.stream = link.collection().openWriter(writer);
    }

    @Override
    public CollectionSchema schema() {
      return link.collection().schema();
    }

    @Override
    public CompletableFuture<?> append(MutationBatch batch) {
      Schema columns = batch.root().getSchema();
      if (!columns.equals(stream.schema())) {
        // A stream has one set of columns. Patches need more, and batches lack the attributes that
        // were added since the sink began. Closing waits for its answers.
        stream.close();
        stream = link.collection().openWriter(writer, columns);
      }
      return stream.append(batch.root());
    }

    @Override
    public void abort() {
      ConnectorClassLoader.run(stream::abort);
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
