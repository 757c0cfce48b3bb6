package io.vicinal.server.flight.scan;

import io.vicinal.api.PageRequest;
import io.vicinal.api.RecordPage;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.ColumnWidth;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.FlightPageRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Gathers records into batches. A batch is gathered first, so that its columns take the memory of
 * the rows that there are: the same number of rows is little or much, as vectors are short or long.
 */
public final class RecordSource implements BatchSource {
  /** The most rows of a batch, unless said otherwise. */
  public static final int MAX_ROWS = 16_384;

  private final RecordBatches batches;
  private final Iterator<VectorRecord> records;
  private final Runnable release;
  private final int maxRows;
  private final VectorSchemaRoot root;
  private boolean closed;

  /**
   * A scan that runs {@code release} once, when it is closed.
   *
   * @param maxRows the most rows of a batch, which has fewer where {@link RecordSize} says so
   */
  public RecordSource(
      RecordBatches batches,
      Iterator<VectorRecord> records,
      Runnable release,
      int maxRows,
      BufferAllocator allocator) {
    this(batches, records, release, maxRows, VectorSchemaRoot.create(batches.schema(), allocator));
  }

  private RecordSource(
      RecordBatches batches,
      Iterator<VectorRecord> records,
      Runnable release,
      int maxRows,
      VectorSchemaRoot root) {
    this.batches = batches;
    this.records = records;
    this.release = release;
    this.maxRows = maxRows;
    this.root = root;
  }

  /** Reads a whole page first: the schema, which precedes the batches, has the next cursor. */
  public static RecordSource ofPage(
      VectorCollection collection, PageRequest request, BufferAllocator allocator) {
    RecordBatches layout = RecordBatches.of(collection.schema(), request.projection());
    List<VectorRecord> records = new ArrayList<>();
    Map<String, String> metadata = new HashMap<>(layout.schema().getCustomMetadata());
    try (RecordPage page = collection.page(request)) {
      page.forEachRemaining(records::add);
      page.nextCursor().ifPresent(next -> metadata.put(FlightPageRequest.NEXT, next));
    }
    Schema columns = new Schema(layout.schema().getFields(), metadata);
    return new RecordSource(
        layout,
        records.iterator(),
        () -> {},
        MAX_ROWS,
        VectorSchemaRoot.create(columns, allocator));
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    root.clear();
    List<VectorRecord> batch = gather();
    if (batch.isEmpty()) {
      return false;
    }
    batches.fill(root, batch);
    return true;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      root.close();
      release.run();
    }
  }

  private List<VectorRecord> gather() {
    List<VectorRecord> batch = new ArrayList<>();
    long rowBytes = ColumnWidth.of(batches.schema().getFields());
    long mostBytes = RecordSize.scanMessageBytes();
    long bytes = 0;
    while (batch.size() < maxRows && bytes < mostBytes && records.hasNext()) {
      VectorRecord record = records.next();
      bytes += RecordSize.of(record, rowBytes);
      batch.add(record);
    }
    return batch;
  }
}
