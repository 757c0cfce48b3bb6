package io.vicinal.client;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestProgress;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.records.ResponseColumns;
import io.vicinal.protocol.search.ExplanationJson;
import io.vicinal.protocol.search.PackedNeighbors;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.search.ReadOptionsJson;
import io.vicinal.protocol.search.ReadReportJson;
import io.vicinal.protocol.search.SearchMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * A request that fits the schema. One query is a unary call; several go over a {@link
 * NeighborStream}, as do searches that group or highlight, and those of nodes that lack the call.
 */
final class SearchCall {
  /** Queries of a batch: enough for the threads of a node to share scans. */
  private static final int BATCH_QUERIES = 256;

  private final Connection connection;
  private final NearestRequest search;
  private final CollectionSchema schema;
  private final SearchRequest request;
  private final SearchOptions options;

  SearchCall(
      Connection connection,
      String collection,
      CollectionSchema schema,
      SearchRequest request,
      @Nullable ReadOptionsJson read) {
    this.connection = connection;
    this.schema = schema;
    this.request = request;
    this.options = SearchOptions.of(request);
    // A node reports on the shards only to those who send read options.
    this.search =
        NearestRequest.of(
            collection,
            options,
            read == null && request.explained() ? ReadOptionsJson.of(ReadOptions.DEFAULT) : read);
  }

  /** The result of the request's own query, which the options carry unless it is a dense vector. */
  SearchResult run() {
    if (request.selection().grouping().isEmpty()
        && options.highlight() == null
        && connection.mayKnow(Actions.SEARCH)) {
      try {
        return connection.attempt(Effect.NONE, this::unary);
      } catch (VicinalException e) {
        // A stream holds fewer copies of a large result.
        if (e.code() != ErrorCode.TOO_LARGE && !connection.learnsUnknown(Actions.SEARCH, e)) {
          throw e;
        }
      }
    }
    List<NearestQuery> own =
        request.query() instanceof DenseVector vector
            ? List.of(new NearestQuery(vector, null))
            : List.of();
    return runEach(own).get(0);
  }

  private SearchResult unary() {
    byte[] body = SearchMessage.encode(search, PackedVectors.encode(List.of(request.query())));
    SearchMessage answer = SearchMessage.of(connection.action(Actions.SEARCH, body));
    return new SearchResult(
        PackedNeighbors.decode(answer.data(), schema, request.projection(), connection.allocator()),
        statistics(NearestProgress.parse(answer.document()), 1));
  }

  /** A result for each query, in their order. */
  List<SearchResult> runEach(List<NearestQuery> queries) {
    return connection.attempt(Effect.NONE, () -> exchange(queries));
  }

  private List<SearchResult> exchange(List<NearestQuery> queries) {
    // Of no matter where no query vectors are sent.
    int dimension = queries.isEmpty() ? 1 : options.vectorField(schema).dimension();
    // A node explains a batch of one query only.
    int step = request.explained() ? 1 : BATCH_QUERIES;
    List<SearchResult> results = new ArrayList<>();
    try (NeighborStream stream = NeighborStream.open(connection, command(queries), dimension)) {
      for (int from = 0; from < queries.size(); from += step) {
        send(queries.subList(from, Math.min(queries.size(), from + step)), stream);
        while (results.size() < from && stream.loadNext()) {
          read(stream, results);
        }
      }
      stream.finishSending();
      while (stream.loadNext()) {
        read(stream, results);
      }
    }
    return List.copyOf(results);
  }

  private NearestRequest command(List<NearestQuery> queries) {
    return queries.stream().allMatch(query -> query.filter() == null)
        ? search
        : new NearestRequest(
            search.collection(), options, search.read(), NearestColumns.FILTER, null);
  }

  private void send(List<NearestQuery> queries, NeighborStream stream) {
    try (VectorSchemaRoot batch =
        VectorSchemaRoot.create(stream.querySchema(), connection.allocator())) {
      for (int row = 0; row < queries.size(); row++) {
        NearestQuery query = queries.get(row);
        ColumnValues.writeVector(batch.getVector(NearestColumns.VECTOR), row, query.vector());
        String filter = query.filter();
        if (filter != null) {
          ColumnValues.write(
              ScalarType.STRING, batch.getVector(NearestColumns.FILTER), row, filter);
        }
      }
      batch.setRowCount(queries.size());
      stream.send(batch);
    }
  }

  /** Adds the results that the loaded batch has; a query without neighbours has no row in it. */
  private void read(NeighborStream stream, List<SearchResult> results) {
    VectorSchemaRoot batch = stream.root();
    ResponseColumns.require(NearestColumns.neighbors(schema, options), batch.getSchema());
    IntVector numbers = NearestColumns.queryNumbers(batch);
    long answered = stream.answered() - results.size();
    RecordBatches records = RecordBatches.of(schema, options.projection());
    int row = 0;
    while (results.size() < stream.answered()) {
      NeighborRows rows = new NeighborRows(records, schema, options);
      for (; row < batch.getRowCount() && numbers.get(row) == results.size(); row++) {
        rows.add(batch, row);
      }
      results.add(rows.result(statistics(stream.progress(), answered)));
    }
  }

  private static SearchStatistics statistics(NearestProgress progress, long queries) {
    return new SearchStatistics(
        progress.distanceComputations() / queries,
        progress.plan() == null ? "" : progress.plan(),
        Optional.ofNullable(progress.explanation()).map(ExplanationJson::toExplanation),
        Optional.ofNullable(progress.read()).map(ReadReportJson::toReport));
  }
}
