package io.vicinal.spark.neighbors.index;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.join.SampledRecall;
import io.vicinal.core.join.SampledRecall.Difficulty;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.spark.neighbors.JoinMetrics;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.NeighborCursor;
import io.vicinal.spark.neighbors.RowTexts;
import io.vicinal.spark.neighbors.RowVectors;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/** Sends the queries of a task to an index, and pairs them with the neighbours that come back. */
final class IndexCursor implements NeighborCursor {
  private static final int[] NONE = {};

  /** The share of a distance by which two ways to compute it differ at most. */
  private static final float ROUNDING = 1e-5f;

  private final JoinParts parts;
  private final JoinMetrics metrics;
  private final SearchChannel channel;
  private final IndexSettings settings;
  private final int dimension;
  private final @Nullable RowVectors vectors;
  private final @Nullable RowTexts texts;
  private final QueryConditions conditions;
  private final SearchOptions options;
  private final QueryBatches queries;
  private final SampledRecall audited = new SampledRecall();
  private @Nullable ResponseRows response;
  private long answered;
  private int[] places = NONE;
  private int taken;

  IndexCursor(
      JoinTask task, Iterator<InternalRow> rows, SearchChannel channel, IndexSettings settings) {
    this.parts = task.parts();
    this.metrics = task.metrics();
    this.channel = channel;
    this.settings = settings;
    this.conditions = QueryConditions.of(parts, task.queries(), channel.schema());
    this.options = settings.toOptions(parts.spec(), conditions.mostExcluded());
    NearestSpec spec = parts.spec();
    this.dimension = spec.hasVectors() ? options.vectorField(channel.schema()).dimension() : 0;
    this.vectors =
        spec.hasVectors()
            ? new RowVectors(parts.query(), task.queries(), spec.metric(), "query")
            : null;
    this.texts = spec.hasTexts() ? new RowTexts(parts.queryText(), task.queries()) : null;
    this.queries = new QueryBatches(rows, channel, this::request, settings.batchRows());
    channel.begin(options, spec.keywords(), conditions);
  }

  private @Nullable NearestQuery request(InternalRow row) {
    float[] vector = vectors == null ? null : vectors.of(row, dimension);
    String text = texts == null ? null : texts.of(row);
    NearestSpec spec = parts.spec();
    boolean isSearchable = vector != null || (text != null && spec.keywords() != null);
    if (!isSearchable || (text == null && spec.rerank() != null)) {
      return null;
    }
    return conditions.request(
        row, vector == null ? DenseVector.of() : DenseVector.of(vector), text);
  }

  @Override
  public @Nullable InternalRow nextQuery() {
    QueryBatches.Query query = queries.next(answered);
    places = NONE;
    taken = 0;
    if (query == null) {
      return null;
    }
    NearestQuery request = query.request();
    if (request != null) {
      metrics.queries().add(1);
      Set<String> excluded = conditions.excluded(query.row());
      ResponseRows rows = awaitResponse(query.number());
      places = rows.neighborsOf(query.number(), parts.spec().k(), excluded);
      if (texts == null
          && settings.auditEvery() > 0
          && query.number() % settings.auditEvery() == 0) {
        audit(request, excluded, rows);
      }
    }
    return query.row();
  }

  @Override
  public @Nullable InternalRow nextNeighbor() {
    return response == null || taken == places.length ? null : response.row(places[taken++]);
  }

  private ResponseRows awaitResponse(long query) {
    while (response == null || answered <= query) {
      long begun = System.nanoTime();
      SearchChannel.Answer next = channel.receive();
      metrics.waitingNanos().add(System.nanoTime() - begun);
      metrics.distances().add(next.distances());
      answered = next.queries();
      if (response == null || !response.shows(next.neighbors())) {
        response = new ResponseRows(next.neighbors(), settings.columns());
      }
      response.rewind(next.neighbors().getRowCount());
    }
    return response;
  }

  /** Counts by distance: of targets that are as far as the last true neighbour, any will do. */
  private void audit(NearestQuery request, Set<String> excluded, ResponseRows rows) {
    SearchRequest search = request.narrow(options.toRequest(channel.schema(), request.vector()));
    List<Neighbor> truth =
        channel
            .search(search.in(SearchMode.EXACT).returning(Projection.ID_ONLY))
            .neighbors()
            .stream()
            .filter(neighbor -> !excluded.contains(neighbor.record().id().toString()))
            .limit(parts.spec().k())
            .toList();
    if (!truth.isEmpty()) {
      float last = truth.get(truth.size() - 1).distance();
      float bound = last + ROUNDING * Math.abs(last);
      long found = Arrays.stream(places).filter(place -> rows.distance(place) <= bound).count();
      int hits = (int) Math.min(found, truth.size());
      audited.add(hits, truth.size(), Difficulty.ORDINARY);
      metrics.recalled(hits, truth.size(), audited.mean());
    }
  }
}
