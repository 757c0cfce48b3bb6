package io.vicinal.spark.neighbors;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.client.NeighborStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.spark.columns.VectorWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.jspecify.annotations.Nullable;

/** Searches at a node, over one stream of Flight. */
final class NodeChannel implements SearchChannel {
  private final RemoteCollection collection;
  private @Nullable NeighborStream stream;

  NodeChannel(RemoteCollection collection) {
    this.collection = collection;
  }

  @Override
  public CollectionSchema schema() {
    return collection.schema();
  }

  @Override
  public void begin(SearchOptions options, QueryConditions conditions) {
    stream =
        conditions.hasFilters() ? collection.nearestFiltered(options) : collection.nearest(options);
  }

  @Override
  public void send(List<NearestQuery> queries) {
    try (VectorSchemaRoot batch =
        VectorSchemaRoot.create(stream().querySchema(), collection.allocator())) {
      batch.getFieldVectors().forEach(column -> column.setInitialCapacity(queries.size()));
      batch.allocateNew();
      FixedSizeListVector vectors = (FixedSizeListVector) batch.getVector(NearestColumns.VECTOR);
      VarCharVector filters = (VarCharVector) batch.getVector(NearestColumns.FILTER);
      for (int row = 0; row < queries.size(); row++) {
        NearestQuery query = queries.get(row);
        VectorWriter.set(vectors, row, query.vector().toArray());
        if (query.filter() != null) {
          filters.setSafe(row, query.filter().getBytes(StandardCharsets.UTF_8));
        }
      }
      batch.setRowCount(queries.size());
      stream().send(batch);
    }
  }

  @Override
  public void finishSending() {
    stream().finishSending();
  }

  @Override
  public Answer receive() {
    NeighborStream open = stream();
    if (!open.loadNext()) {
      throw new VicinalException(
          ErrorCode.INTERNAL,
          "a stream of searches ended after "
              + open.answered()
              + " answers; expected "
              + open.sent());
    }
    return new Answer(open.root(), open.answered(), open.progress().distanceComputations());
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return collection.search(request);
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
  }

  private NeighborStream stream() {
    return Objects.requireNonNull(stream, "the channel has not begun");
  }
}
