package io.vicinal.spark.neighbors.index;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.client.NeighborStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.Retries;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.spark.columns.VectorWriter;
import io.vicinal.spark.connection.PinnedCollection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.jspecify.annotations.Nullable;

/**
 * Searches at a node, over one stream of Flight. If the node ends it for lack of memory, the
 * unanswered queries go on another stream after a pause.
 */
final class NodeChannel implements SearchChannel {
  private final PinnedCollection pinned;
  private final RemoteCollection collection;
  private final ArrayDeque<List<NearestQuery>> unanswered = new ArrayDeque<>();
  private @Nullable Supplier<NeighborStream> opening;
  private @Nullable NeighborStream stream;
  private @Nullable String field;
  private boolean finished;
  private long answered;

  /** The number of the query that the present stream counts as its first. */
  private long first;

  /** Whether the present stream is known to search the columns that the join was planned with. */
  private boolean isChecked;

  NodeChannel(PinnedCollection pinned) {
    this.pinned = pinned;
    this.collection = pinned.openToRead();
  }

  @Override
  public CollectionSchema schema() {
    return collection.schema();
  }

  @Override
  public void begin(
      SearchOptions options, @Nullable KeywordOptions keywords, QueryConditions conditions) {
    field = options.field();
    if (keywords != null) {
      opening = () -> collection.nearestMatching(options, keywords);
    } else if (options.reranksByQueries()) {
      opening = () -> collection.nearestReranked(options);
    } else if (conditions.hasFilters()) {
      opening = () -> collection.nearestFiltered(options);
    } else {
      opening = () -> collection.nearest(options);
    }
    stream = opening.get();
  }

  @Override
  public void send(List<NearestQuery> queries) {
    unanswered.add(queries);
    write(queries);
  }

  private void write(List<NearestQuery> queries) {
    try (VectorSchemaRoot batch =
        VectorSchemaRoot.create(stream().querySchema(), collection.allocator())) {
      batch.getFieldVectors().forEach(column -> column.setInitialCapacity(queries.size()));
      batch.allocateNew();
      FixedSizeListVector vectors = (FixedSizeListVector) batch.getVector(NearestColumns.VECTOR);
      VarCharVector filters = (VarCharVector) batch.getVector(NearestColumns.FILTER);
      VarCharVector texts = (VarCharVector) batch.getVector(NearestColumns.MATCH);
      for (int row = 0; row < queries.size(); row++) {
        NearestQuery query = queries.get(row);
        if (query.vector().dimension() > 0) {
          VectorWriter.set(vectors, row, query.vector().toArray());
        }
        if (query.text() != null) {
          texts.setSafe(row, query.text().getBytes(StandardCharsets.UTF_8));
        }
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
    finished = true;
    stream().finishSending();
  }

  /** A node's error comes behind its answers, so sending never meets it. */
  @Override
  public Answer receive() {
    Retries retries = new Retries(pinned.connection().retry()).loggedAs(NodeChannel.class);
    while (true) {
      try {
        return load();
      } catch (VicinalException e) {
        // A node that has gone fails the task, whose next attempt goes to another.
        if (e.code() != ErrorCode.OVERLOADED) {
          throw e;
        }
        Duration pause = retries.failed(e);
        close();
        pause(pause, e);
        reopen();
      }
    }
  }

  private void pause(Duration pause, VicinalException refusal) {
    try {
      Thread.sleep(pause.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refusal;
    }
  }

  private void reopen() {
    stream = Objects.requireNonNull(opening).get();
    first = answered;
    isChecked = false;
    unanswered.forEach(this::write);
    if (finished) {
      stream().finishSending();
    }
  }

  private Answer load() {
    NeighborStream open = stream();
    if (!open.loadNext()) {
      throw new VicinalException(
          ErrorCode.INTERNAL,
          "a stream of searches ended after "
              + open.answered()
              + " answers; expected "
              + open.sent());
    }
    if (!isChecked) {
      pinned.requireSearched(Objects.requireNonNull(field));
      isChecked = true;
    }
    VectorSchemaRoot neighbors = open.root();
    if (first > 0) {
      IntVector numbers = NearestColumns.queryNumbers(neighbors);
      for (int row = 0; row < neighbors.getRowCount(); row++) {
        numbers.set(row, Math.toIntExact(first + numbers.get(row)));
      }
    }
    forgetUpTo(first + open.answered());
    return new Answer(neighbors, answered, open.progress().distanceComputations());
  }

  private void forgetUpTo(long end) {
    while (answered < end) {
      List<NearestQuery> oldest = unanswered.remove();
      int done = (int) Math.min(oldest.size(), end - answered);
      if (done < oldest.size()) {
        unanswered.addFirst(oldest.subList(done, oldest.size()));
      }
      answered += done;
    }
  }

  @Override
  public SearchResult search(SearchRequest request) {
    SearchResult result = collection.search(request);
    pinned.requireSearched(request.vectorField());
    return result;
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
