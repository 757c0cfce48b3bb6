package io.vicinal.spark.read;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Neighbor;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.PinnedCollection;
import java.util.Iterator;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** The neighbours that one search finds in all shards. The search travels to its task as JSON. */
final class SearchPartition implements ScanPartition {
  private static final long serialVersionUID = 1L;
  private static final int BATCH_ROWS = 1024;

  private final PinnedCollection collection;
  private final String options;
  private final float[] query;

  SearchPartition(PinnedCollection collection, SearchRequest search) {
    this.collection = collection;
    this.options = Json.writeString(SearchOptions.of(search));
    this.query = search.vector().toArray();
  }

  @Override
  public Batches open(ConnectionSettings connection) {
    RemoteCollection searched = collection.openToRead();
    SearchRequest search =
        Json.read(options, SearchOptions.class, "search")
            .toRequest(searched.schema(), DenseVector.of(query));
    SearchResult result = searched.search(search);
    collection.requireSearched(search.vectorField());
    return new Found(
        result, RecordBatches.of(searched.schema(), search.projection()), searched.allocator());
  }

  private static final class Found implements Batches {
    private final Iterator<Neighbor> neighbors;
    private final long distanceComputations;
    private final RecordBatches layout;
    private final VectorSchemaRoot root;

    Found(SearchResult result, RecordBatches layout, BufferAllocator allocator) {
      this.neighbors = result.neighbors().iterator();
      this.distanceComputations = result.statistics().distanceComputations();
      this.layout = layout;
      this.root = VectorSchemaRoot.create(layout.schema(), allocator);
    }

    @Override
    public VectorSchemaRoot root() {
      return root;
    }

    @Override
    public boolean loadNext() {
      root.clear();
      int rows = 0;
      while (rows < BATCH_ROWS && neighbors.hasNext()) {
        layout.write(root, rows++, neighbors.next().record());
      }
      root.setRowCount(rows);
      return rows > 0;
    }

    @Override
    public long distanceComputations() {
      return distanceComputations;
    }

    @Override
    public void close() {
      root.close();
    }
  }
}
