package io.vicinal.server.flight.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Grouping;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchResult;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.TableView;
import io.vicinal.protocol.NeighborBatch;
import io.vicinal.protocol.SearchOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Encodes the neighbours of one query as an Arrow schema message and a record batch message.
 *
 * <p>To make the columns and their schema costs twice as much as to fill them. So each thread keeps
 * those of its last search, which hold no memory of the allocator between two searches.
 */
final class NeighborTable {
  /** The batch, the result, and its copies in a message and on the way to the network. */
  private static final long COPIES = 4;

  private static final ThreadLocal<NeighborTable> LAST = new ThreadLocal<>();

  private final Shape shape;
  private final NeighborBatch batch;
  private final byte[] schemaMessage;
  private final long rowBytes;

  /** All that decides the columns. */
  private record Shape(
      CollectionSchema schema,
      boolean readsStorage,
      Projection fields,
      Optional<Grouping> grouping,
      List<String> highlighted,
      BufferAllocator allocator) {}

  private NeighborTable(Shape shape, NeighborBatch batch) {
    this.shape = shape;
    this.batch = batch;
    this.schemaMessage = batch.root().getSchema().serializeAsMessage();
    this.rowBytes = NearestStream.rowBytes(batch);
  }

  /** The table of a search, for this thread; refuses what {@link NeighborBatch#create} does. */
  static NeighborTable of(
      CollectionSchema schema,
      SearchOptions options,
      boolean readsStorage,
      BufferAllocator allocator) {
    Shape shape =
        new Shape(
            schema,
            readsStorage,
            options.projection(),
            options.grouping(),
            options.highlighted(schema),
            allocator);
    NeighborTable table = LAST.get();
    if (table == null || !table.shape.equals(shape)) {
      TableView view = readsStorage ? TableView.STORAGE : TableView.of(schema);
      table = new NeighborTable(shape, NeighborBatch.create(schema, options, view, allocator));
      LAST.set(table);
    }
    return table;
  }

  /** The two messages, which are charged to the current request. */
  ByteBuffer encode(SearchResult result) {
    RequestMeter.current().take(COPIES * NearestStream.bytes(result, rowBytes));
    try {
      batch.load(0, List.of(result));
      return BatchMessages.encode(schemaMessage, batch.root());
    } finally {
      batch.clear();
    }
  }
}
